#!/usr/bin/env bash
# Finds a JDK 25 or newer and runs the installed Maven with it.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

# The feature release of the JDK in $1, or 0 if there is no compiler.
jdk_release() {
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || { echo 0; return; }
  sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
}

# Succeeds if $1 is a JDK 25 or newer.
is_new_enough() {
  local release
  release=$(jdk_release "$1")
  [ -n "$1" ] && [ "${release:-0}" -ge 25 ]
}

# The folder of the JDK behind the command $1, which may be a link, or a shim like those of asdf and jenv.
home_of() {
  local target
  target=$(readlink -f "$1" 2> /dev/null) || target=$1
  if [ -r "${target%/bin/java}/release" ]; then
    echo "${target%/bin/java}"
  else
    "$1" -XshowSettings:properties -version 2>&1 < /dev/null | sed -n 's/^ *java\.home = //p' || true
  fi
}

# JAVA_HOME, or else the first one on the PATH that is new enough, or else the newest one in a usual place.
find_jdk() {
  local command home best="" best_release=24 release
  if is_new_enough "${JAVA_HOME:-}"; then echo "$JAVA_HOME"; return; fi
  while IFS= read -r command; do
    home=$(home_of "$command")
    if is_new_enough "$home"; then echo "$home"; return; fi
  done < <(type -aP java)
  for home in /usr/lib/jvm/* "${HOME:-}"/.sdkman/candidates/java/* /opt/java/* /opt/jdk* \
      /Library/Java/JavaVirtualMachines/*/Contents/Home \
      {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home /home/linuxbrew/.linuxbrew/opt/openjdk*/libexec; do
    release=$(jdk_release "$home")
    if [ "${release:-0}" -gt "$best_release" ]; then best=$home; best_release=$release; fi
  done
  echo "$best"
}

jdk=$(find_jdk)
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
