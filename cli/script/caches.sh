# The ahead-of-time caches of the JVM, which halve the CPU time of a start (decision 13). Sourced by ridgeline.
# shellcheck shell=bash disable=SC2034,SC2154

# Succeeds if the cache belongs to this jar and JVM. The JVM accepts a cache only if the jar has the same modification time
# as when the cache was created, which most ways of copying change. So an unchanged jar gets its old time back. The key
# of a cache contains the version of the JVM, this time and a checksum.
#   fits JAR CACHE
fits() {
  local version time sum
  [ -e "$2" ] && [ -r "$2.key" ] || return 1
  read -r version time sum < "$2.key" || return 1
  [ "$version" = "$java_version" ] || return 1
  if ! [ "$1" -nt "$2.key" ] && ! [ "$1" -ot "$2.key" ]; then return 0; fi
  [ "$sum" = "$(cksum < "$1")" ] && TZ=UTC0 touch -t "$time" "$1" "$2.key" 2> /dev/null
}
is_trained() { fits "$server.jar" "$server.aot" && fits "$cli.jar" "$cli.aot"; }
can_train() {
  [ -e "$server.jar" ] && [ -e "$cli.jar" ] && [ -x "$train" ] \
    && [ -w "$home" ] && [ -w "${server%/*}" ] && [ -w "${cli%/*}" ]
}

# Adds the caches to the options of the JVM, or has them created for later commands.
use_caches() {
  # A cache has machine code for the processor that created it. These versions run it on any other one, and crash there
  # (JDK-8388703).
  case $java_version in
    25* | 26*)
      server_options+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
      cli_options+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
      ;;
  esac
  if can_train && ! is_trained; then
    [ "$caches" != off ] || return 0
    # shellcheck source=cli/script/create-caches.sh
    source "$parts/create-caches.sh"
    if [ "$caches" = background ]; then
      # The outer subshell ends at once, so the run is not a child of the program and keeps none of its streams open.
      (create_caches_in_background < /dev/null > /dev/null 2>&1 &)
      return
    fi
    create_caches_now
  fi
  if [ -s "$server.aot" ]; then server_options+=("-XX:AOTCache=$server.aot"); fi
  if [ -s "$cli.aot" ]; then cli_options+=("-XX:AOTCache=$cli.aot"); fi
}
