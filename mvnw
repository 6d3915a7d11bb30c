#!/usr/bin/env bash
# Finds a JDK 25 or newer and runs the installed Maven with it.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

jdk=$(
  # shellcheck source=cli/script/java.sh
  source "$here/cli/script/java.sh"
  if search_java javac; then echo "${java%/bin/java}"; fi
)
if [ -z "$jdk" ]; then
  echo "mvnw: no JDK 25 or newer found (looked at JAVA_HOME, the PATH and the usual places)." >&2
  echo "      Install one, e.g. Temurin 25, and put it on the PATH or set JAVA_HOME to it." >&2
  exit 1
fi
if [ "${1:-}" = "--print-java-home" ]; then echo "$jdk"; exit 0; fi
if ! command -v mvn > /dev/null; then
  echo "mvnw: Maven is not installed ('mvn' is not on the PATH). This script only finds the right JDK for it." >&2
  echo "      Install Maven 3.8.7 or later: 'sdk install maven', 'brew install maven', or on Debian 12 'apt install maven'." >&2
  exit 1
fi

# Saves seconds in each compilation; see the source. The build works without it, too.
share_processor_loader() {
  local name=SharedProcessorLoader classes=$here/.mvn/target next
  # Maven splits its options at spaces, and a class path is split at colons.
  case $classes in *[[:space:]:]*) return ;; esac
  [ -e "$here/.mvn/$name.java" ] && [ -w "$here/.mvn" ] || return
  if ! [ "$classes/$name.class" -nt "$here/.mvn/$name.java" ]; then
    mkdir -p "$classes" && next=$(mktemp -d "$classes/next.XXXXXX") || return
    "$jdk/bin/javac" --release 25 -d "$next" "$here/.mvn/$name.java" && mv "$next/$name.class" "$classes"
    rm -r "$next"
  fi
  export MAVEN_OPTS="${MAVEN_OPTS:-} -Xbootclasspath/a:$classes"
}
share_processor_loader || true

export JAVA_HOME=$jdk
# A native executable keeps the file-name encoding of the locale that it was built in.
exec env LC_ALL=C.UTF-8 mvn -f "$here/pom.xml" "$@"
