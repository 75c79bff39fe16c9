# shellcheck shell=sh disable=SC2034
# To be sourced. Sets `java` to the executable of Java 25 or later and `java_version` to its major version, or exits with a message
# that says what to install. A JRE is enough where nothing is built from sources.

# Prints the file to which a chain of symbolic links leads.
raftkv_follow_links() (
  file=$1
  while link=$(readlink -- "$file"); do
    case $link in /*) file=$link ;; *) file=$(dirname -- "$file")/$link ;; esac
  done
  printf '%s\n' "$file"
)

# Prints the major version. JDKs have it in a file, which is read much faster than a JVM starts.
raftkv_java_version() (
  executable=$(raftkv_follow_links "$1")
  if [ -r "${executable%/*}/../release" ]; then
    sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "${executable%/*}/../release"
  else
    "$1" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' | head -n 1
  fi
)

raftkv_try_java() {
  [ -x "$1" ] && java_version=$(raftkv_java_version "$1") && [ "${java_version:-0}" -ge 25 ] && java=$1
}

raftkv_find_java() {
  [ -n "${JAVA_HOME:-}" ] && raftkv_try_java "$JAVA_HOME/bin/java" && return
  # On macOS, /usr/bin/java only stands in for the JDK that java_home names.
  if [ ! -x /usr/libexec/java_home ] || [ "$(command -v java)" != /usr/bin/java ]; then
    raftkv_try_java "$(command -v java)" && return
  fi
  [ -x /usr/libexec/java_home ] && raftkv_try_java "$(/usr/libexec/java_home -v 25+ 2>/dev/null)/bin/java" && return
  for home in /usr/lib/jvm/* /usr/java/* /opt/*jdk* /opt/*java* /opt/homebrew/opt/openjdk* /usr/local/opt/openjdk* \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* "${HOME:-/nonexistent}"/.jdks/*; do
    raftkv_try_java "$home/bin/java" && return
  done
  printf '%s\n' "${0##*/}: no Java 25 or later found in JAVA_HOME, on the PATH, or in the usual directories." \
    "${0##*/}: install a JDK, such as Debian's openjdk-25-jdk, or Temurin from https://adoptium.net, or set JAVA_HOME." >&2
  exit 2
}

raftkv_find_java
