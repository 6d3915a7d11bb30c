# A lock between processes. Sourced by build.sh and create-caches.sh.
# shellcheck shell=bash disable=SC2154

# Locks out other processes that name the same file, until "unlock".
#   lock FILE [OPTION of flock]
lock() {
  mkdir -p "$logs"
  exec 9> "$1"
  if command -v flock > /dev/null; then flock "${@:2}" 9; fi
}
unlock() { exec 9>&-; }
