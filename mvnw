#!/usr/bin/env bash
# Finds a JDK 25 or newer and runs the installed Maven with it.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

# The feature release of the JDK in $1, or 0 if there is no compiler.
jdk_release() {
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || { echo 0; return; }
  sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
}

find_jdk() {
  local home best="" best_release=24 release
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* "${HOME:-}"/.sdkman/candidates/java/* /opt/java/* /opt/jdk* \
      /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    [ -n "$home" ] || continue
    release=$(jdk_release "$home")
    # JAVA_HOME comes first and wins if it is new enough.
    if [ "${release:-0}" -gt "$best_release" ]; then best=$home; best_release=$release; fi
    if [ -n "${JAVA_HOME:-}" ] && [ "$best" = "$JAVA_HOME" ]; then break; fi
  done
  echo "$best"
}

jdk=$(find_jdk)
if [ -z "$jdk" ]; then
  echo "mvnw: no JDK 25 or newer found (looked at JAVA_HOME and the usual places)." >&2
  echo "      Install one, e.g. Temurin 25, and set JAVA_HOME to it." >&2
  exit 1
fi
if [ "${1:-}" = "--print-java-home" ]; then echo "$jdk"; exit 0; fi
if ! command -v mvn > /dev/null; then
  echo "mvnw: Maven is not installed ('mvn' is not on the PATH). This script only finds the right JDK for it." >&2
  echo "      Install Maven 3.8.7 or later: 'apt install maven', 'brew install maven' or 'sdk install maven'." >&2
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
