# The search for Java. Sourced by ridgeline and mvnw.
# shellcheck shell=bash disable=SC2034

# Sets java_version to the version of the Java runtime in a folder, such as 25.0.3+9-LTS; empty if there is none.
read_java_version() {
  local line
  java_version=""
  [ -n "$1" ] && [ -x "$1/bin/java" ] || return 0
  if [ -r "$1/release" ]; then
    while IFS= read -r line; do
      case $line in
        JAVA_RUNTIME_VERSION=*) java_version=${line#*=} ;;
        JAVA_VERSION=*) java_version=${java_version:-${line#*=}} ;;
      esac
    done < "$1/release"
    java_version=${java_version//\"/}
  else
    read -r _ java_version _ < <("$1/bin/java" --version 2> /dev/null) || java_version=""
  fi
}

# Sets java and java_version if the folder $1 has a Java 25 or newer with the command $2.
has_java() {
  [ -x "$1/bin/$2" ] || return 1
  read_java_version "$1"
  java=$1/bin/java
  [[ "$java_version" =~ ^[0-9]+ ]] && [ "${BASH_REMATCH[0]}" -ge 25 ]
}

# The folder of the Java runtime behind the command $1, which may be a link, or a shim like those of asdf and jenv.
home_of() {
  local target
  target=$(readlink -f "$1" 2> /dev/null) || target=$1
  if [ -r "${target%/bin/java}/release" ]; then
    echo "${target%/bin/java}"
  else
    "$1" -XshowSettings:properties -version 2>&1 < /dev/null | sed -n 's/^ *java\.home = //p' || true
  fi
}

# Finds a Java with the command $1: JAVA_HOME's, or else the first one on the PATH that is new enough, or else one in a usual
# place.
search_java() {
  local command folder
  if has_java "${JAVA_HOME:-}" "$1"; then return; fi
  while IFS= read -r command; do
    if has_java "$(home_of "$command")" "$1"; then return; fi
  done < <(type -aP java)
  for folder in /usr/lib/jvm/* "${HOME:-}"/.sdkman/candidates/java/* /opt/java/* /opt/jdk* /opt/jre* \
      /Library/Java/JavaVirtualMachines/*/Contents/Home \
      {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home /home/linuxbrew/.linuxbrew/opt/openjdk*/libexec; do
    if has_java "$folder" "$1"; then return; fi
  done
  return 1
}
