# To be sourced. Finds the build of a module, and builds the module if it is missing or older than the sources. An unpacked
# raft-kv-VERSION.tar.gz has no sources, and the jars of all modules in one directory.

# Sets `target` to the directory with the build, `jar` to the module's jar in it, and `class_path`. Prints the reason and returns
# 1 if there is no build.
#
# Arguments: the module, then the modules of this project that it uses. With raftkv_accept_old_build=yes, the age does not matter.
raftkv_find_build() {
  raftkv_root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
  if [[ -d "$raftkv_root/lib" ]]; then
    raftkv_use_installation "$1"
    return
  fi
  target="$raftkv_root/$1/target"
  raftkv_find_or_make_build "$@" || return
  # In a fixed order, because a class archive is valid for only one class path.
  class_path="$jar$(printf ':%s' "$target"/lib/*.jar)"
}

raftkv_use_installation() {
  local library libraries
  target="$raftkv_root/lib"
  jar="$(echo "$target/"*"${1##*/}"-[0-9]*.jar)"
  class_path="$jar"
  IFS=: read -r -a libraries <"$(echo "$target/"*"${1##*/}.class-path")" || true
  for library in "${libraries[@]}"; do
    class_path+=":$raftkv_root/$library"
  done
}

raftkv_find_or_make_build() {
  local obstacle=''
  if raftkv_is_built "$1"; then
    if [[ -n "${raftkv_accept_old_build:-}" ]] || ! raftkv_is_outdated "$@"; then
      return 0
    fi
    if raftkv_is_running "$@"; then
      obstacle='running processes use it; to run the new code, stop them first'
    fi
  fi
  if ! command -v mvn >/dev/null; then
    obstacle='mvn is not on the PATH; install Maven 3.8 or later'
  elif [[ -d "$target" && ! -w "$target" ]]; then
    obstacle="this user cannot write to $target"
  fi
  if [[ -z "$obstacle" ]]; then
    raftkv_build "$@"
  elif [[ -n "$jar" ]]; then
    echo "${0##*/}: using a build that is older than the sources, because $obstacle" >&2
  else
    echo "${0##*/}: $1 is not built yet, and $obstacle" >&2
    return 1
  fi
}

# The name of the jar ends like the directory: raft-core/explorer has raft-explorer-VERSION.jar.
raftkv_is_built() {
  jar="$(find "$target" -maxdepth 1 -name "*${1##*/}-[0-9]*.jar" ! -name '*-sources.jar' ! -name '*-javadoc.jar' 2>/dev/null | head -n 1 || true)"
  [[ -d "$target/lib" ]] || jar=''
  [[ -n "$jar" ]]
}

# Whether a source is newer than the build. An installation without sources is never outdated.
raftkv_is_outdated() {
  local module sources=("$raftkv_root/pom.xml")
  for module in "$@"; do
    [[ -d "$raftkv_root/$module/src/main" ]] || return
    sources+=("$raftkv_root/$module"/{pom.xml,src/main})
    # The exercises contain the tests of the core.
    [[ "$module" != raft-core/exercises ]] || sources+=("$raftkv_root/raft-core/src/test/java/io/raftkv/raft/core")
    # The jar of raft-core contains the explorer's page.
    [[ ! -d "$raftkv_root/$module/explorer/src/main/web" ]] || sources+=("$raftkv_root/$module/explorer/src/main/web")
  done
  [[ -n "$(find "${sources[@]}" -newer "$jar" -print -quit)" ]]
}

# Whether a process runs one of these modules. It loads classes when it needs them, so its jars must not change.
raftkv_is_running() {
  local processes module
  processes="$(ps -axww -o args= 2>/dev/null || true)"
  for module in "$@"; do
    [[ "$processes" == *" -cp $raftkv_root/$module/target/"* ]] && return
  done
  return 1
}

# Updates an earlier build without Maven. Returns 3 if the sources do not compile, and any other failure if Maven is needed.
raftkv_recompile() {
  local program="$raftkv_root/kv-client/bin/.Recompile.java"
  [[ -n "$jar" && -f "$program" ]] || return 1
  echo "${0##*/}: compiling what has changed" >&2
  "${java:-java}" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$program" "$raftkv_root" "$jar" >&2
}

# Commands that start at the same time build one after the other, and only the first one has something to do.
raftkv_build() {
  mkdir -p "$raftkv_root/target"
  (
    flock 9 2>/dev/null || true
    if raftkv_is_built "$1" && ! raftkv_is_outdated "$@"; then
      exit 0
    fi
    result=0
    raftkv_recompile || result=$?
    if ((result == 0)); then
      exit 0
    elif ((result == 3)); then
      echo "${0##*/}: the build failed, see above" >&2
      exit 1
    fi
    echo "${0##*/}: building $1; the first time this takes a minute or two" >&2
    start=$SECONDS
    if ! (cd "$raftkv_root" && mvn -q -pl "$1" -am package -Dmaven.test.skip=true) >&2; then
      echo "${0##*/}: the build failed, see above" >&2
      exit 1
    fi
    raftkv_is_built "$1"
    # Maven does not write a jar again if its content is the same.
    touch "$jar"
    echo "${0##*/}: built in $((SECONDS - start)) s" >&2
  ) 9>"$raftkv_root/target/build.lock" && raftkv_is_built "$1"
}
