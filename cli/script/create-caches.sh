# Creates the caches of the JVM in a training run. Sourced by caches.sh if they are missing or outdated.
# shellcheck shell=bash disable=SC2154

# shellcheck source=cli/script/lock.sh
source "$parts/lock.sh"
train_log=$logs/ridgeline-train.log train_lock=$logs/ridgeline-train.lock

# Writes the key for the next cache of a jar. If the jar is rebuilt during the training run, that key will not fit.
#   label JAR CACHE
label() {
  echo "$java_version $(TZ=UTC0 date -r "$1" +%Y%m%d%H%M.%S) $(cksum < "$1")" > "$2.next"
  touch -r "$1" "$2.next"
}

end_training() {
  kill $! 2> /dev/null || true
  wait $! || true
  exit "$1"
}

# Creates the caches of the server and the CLI, unless another process has done so. Commands work even if this fails.
#   create_caches [COMMAND that runs the training, such as nice]
create_caches() {
  if is_trained; then return; fi
  rm -f "$server.aot" "$cli.aot" "$server.aot.key" "$cli.aot.key"
  label "$server.jar" "$server.aot"
  label "$cli.jar" "$cli.aot"
  SERVER_OPTIONS=$(printf '%s\n' -Xmx256m "$collector" "${server_options[@]}") \
    CLI_OPTIONS=$(printf '%s\n' -Xmx512m "${cli_options[@]}") \
    "$@" "$train" "$java" "$server.jar" "$server.aot" "$cli.jar" "$cli.aot" > "$train_log" 2>&1 9>&- &
  # If this process is stopped, so is that run.
  trap 'end_training 129' HUP
  trap 'end_training 130' INT
  trap 'end_training 143' TERM
  wait $! || true
  trap - HUP INT TERM
  mv "$server.aot.next" "$server.aot.key"
  mv "$cli.aot.next" "$cli.aot.key"
}

create_caches_in_background() {
  lock "$train_lock" -n || return 0
  # Without flock, a recent log is the only sign of another run.
  command -v flock > /dev/null || [ -z "$(find "$train_log" -mmin -5)" ] || return 0
  create_caches nice
}

create_caches_now() {
  echo "ridgeline: creating caches for faster starts, this takes about a minute" >&2
  lock "$train_lock"
  create_caches
  unlock
}
