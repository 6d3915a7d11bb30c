# Builds the jars, or warns that they are stale. Sourced by ridgeline in a checkout.
# shellcheck shell=bash disable=SC2154

# Builds the server and the CLI, unless another process has created "$1" in the meantime.
build() {
  local log=$logs/ridgeline-build.log status=0
  if [ ! -x "$home/mvnw" ] || [ ! -w "$home" ]; then
    echo "ridgeline: $1 is missing, and cannot be built here: no sources, or no permission to write" >&2
    exit 1
  fi
  # shellcheck source=cli/script/lock.sh
  source "$parts/lock.sh"
  lock "$logs/ridgeline-build.lock"
  if [ "${RIDGELINE_BUILD:-}" = always ] || [ ! -e "$1" ]; then
    echo "ridgeline: building, this takes a minute or two (log: $log)" >&2
    "$home/mvnw" -B -ntp -pl 'server,cli,!spi/tck' -am -Dquick -T 4 -Dmaven.artifact.threads=12 package 2>&1 9>&- \
      | tee "$log" \
      | while IFS= read -r line; do
        case "$line" in '[INFO] Building Ridgeline'*) echo "  ${line#'[INFO] Building '}" >&2 ;; esac
      done \
      || status=$?
    if [ "$status" -ne 0 ]; then
      grep -E '^\[ERROR\]' "$log" | head -20 >&2 || tail -20 "$log" >&2
      echo "ridgeline: the build failed (log: $log)" >&2
      exit 1
    fi
  fi
  unlock
}

# Warns if a source of a jar has changed since the jar was built. The time of the build is that of the jar's last status change,
# because "fits" in caches.sh sets its modification time back.
warn_if_stale() {
  local module sources=("$home/pom.xml") modules=("$home"/{spi,api,clients/java,clients/admin,cli/input,cli/server-commands}) changed
  [ -e "$1" ] || return 0
  if [ "$1" = "$cli.jar" ]; then
    modules+=("$home/cli")
  else
    modules+=("$home"/{engine,runtime,deployment,server} "$home"/{plugins,fronts}/*)
  fi
  for module in "${modules[@]}"; do sources+=("$module/pom.xml" "$module/src/main"); done
  changed=$(find "${sources[@]}" \( -name '.*' -o -name '*.md' -o -name docker \) -prune \
    -o -type f -newermc "$1" -print -quit 2> /dev/null) || true
  if [ -n "$changed" ]; then
    echo "ridgeline: ${changed#"$home"/} is newer than the build; to rebuild, run: RIDGELINE_BUILD=always $(printf %q "$script") --version" >&2
  fi
}

build_or_warn() {
  if [ "${RIDGELINE_BUILD:-}" = always ] || [ ! -e "$1" ]; then build "$1"; else warn_if_stale "$1"; fi
}
