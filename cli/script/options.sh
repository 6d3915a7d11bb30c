# The locale, and the options of the JVM that depend on the machine, the environment or the command. The fixed ones are in the
# files *.args. Sourced by ridgeline.
# shellcheck shell=bash disable=SC2034,SC2154

# Text is always UTF-8. The JVM decodes arguments, variables and file names according to the locale, and as ASCII if there
# is none.
set_locale() {
  local letter=$'\303\244' locale
  for locale in C.UTF-8 en_US.UTF-8 "${LC_ALL:-}" "${LC_CTYPE:-}" "${LANG:-}"; do
    LC_ALL=C
    LC_ALL=$locale
    if [ ${#letter} -eq 1 ]; then break; fi
  done 2> /dev/null
  export LC_ALL
}
user_locale=${LC_ALL:-}
set_locale

# Not with a here-string, which older shells write to a temporary file.
set -f
# shellcheck disable=SC2206
more=(${RIDGELINE_JAVA_OPTS:-})
set +f

options=("@$parts/common.args")
# With huge pages, code and heap need few entries in the processor's TLB, which system calls and other processes evict.
# This makes single appends faster. JVMs for other systems refuse the option. The heap is rounded up to whole pages, and
# some kernels for ARM have pages of 512 MiB.
if { read -r huge_page_bytes < /sys/kernel/mm/transparent_hugepage/hpage_pmd_size; } 2> /dev/null \
  && [ "$huge_page_bytes" -le $((2 << 20)) ]; then
  options+=(-XX:+UseTransparentHugePages)
fi

# Commands often run in the environment of a node, as with "kubectl exec". The JVM refuses two collectors, and a maximum
# heap below the initial one, so the user's choices replace ours.
user_options=" ${RIDGELINE_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} "
user_collector=
if [[ $user_options =~ -XX:\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC ]]; then user_collector=${BASH_REMATCH[0]}; fi
collector=${user_collector:--XX:+UseSerialGC}

server_options=("${options[@]}" "@$parts/server.args" "@$parts/less-inlining.args")
cli_options=("${options[@]}" "$collector")

# Adds the options for the command $1 of the server.
add_server_options() {
  if [ "$1" = dev ]; then
    server_options+=("$collector" -XX:TieredStopAtLevel=1)
    return
  fi
  if [ -z "$user_collector" ] && [[ $heap == *[kKmM] ]]; then server_options+=("@$parts/small-heap.args"); fi
  server_options+=(-XX:+ExitOnOutOfMemoryError ${more[@]+"${more[@]}"})
}

limit_cli_heap() { [[ $user_options =~ -Xms|-XX:InitialHeapSize ]] || cli_options+=("-Xmx$1"); }

# Adds the options for the client command $1.
add_cli_options() {
  case "$1" in
    bench)
      # Callers are virtual threads. On a single carrier thread, they send their appends together.
      limit_cli_heap 512m
      cli_options+=(-Djdk.virtualThreadScheduler.parallelism=1)
      ;;
    import) cli_options+=("@$parts/less-inlining.args") ;;
    backup | restore)
      # The serial collector would stop all threads to copy the files in memory, and fill the whole heap with old ones.
      [ -n "$user_collector" ] || cli_options+=(-XX:-UseSerialGC -XX:+UseG1GC)
      cli_options+=("@$parts/less-inlining.args")
      ;;
    *)
      # Too short for the optimizing compiler to be worthwhile.
      limit_cli_heap 256m
      cli_options+=(-XX:TieredStopAtLevel=1)
      # Otherwise, the JVM compiles all methods that were hot in the training run. Later versions may lack the option.
      case $java_version in 25* | 26*) cli_options+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining) ;; esac
      ;;
  esac
  cli_options+=(${more[@]+"${more[@]}"})
}
