# shellcheck shell=sh disable=SC2154
# Part of start.sh. Finds the build of a module, and builds the module if it is missing or older than the sources. An unpacked
# raft-kv-VERSION.tar.gz has no sources, and the jars of all modules in one directory.

# Sets `target` to the directory with the build, `jar` to the module's jar in it, and `class_path`. Prints the reason and returns
# 1 if there is no build.
#
# Arguments: the module, then the modules of this project that it uses. With raftkv_accept_old_build=yes, the age does not matter.
raftkv_find_build() {
  if [ -d "$raftkv_root/lib" ]; then
    raftkv_use_installation "$1"
    return
  fi
  target=$raftkv_root/$1/target
  raftkv_find_or_make_build "$@" || return
  raftkv_remove_old_libraries
  # In a fixed order, because a class archive is valid for only one class path.
  class_path=$jar$(printf ':%s' "$target"/lib/*.jar)
}

# Maven leaves the copy of a library that was updated or removed, and its old classes could hide the current ones.
raftkv_remove_old_libraries() (
  [ -s "$target/class-path" ] || exit 0
  needed=$(cat "$target/class-path")
  for library in "$target"/lib/*.jar; do
    case $needed in *"lib/${library##*/}"*) ;; *) rm -f "$library" || true ;; esac
  done
)

raftkv_use_installation() {
  target=$raftkv_root/lib
  jar=$(printf %s "$target/"*"${1##*/}"-[0-9]*.jar)
  class_path=$jar
  # shellcheck disable=SC2013 # the names of the jars have no spaces
  for library in $(cat "$target/"*"${1##*/}.class-path" | tr : ' '); do
    class_path=$class_path:$raftkv_root/$library
  done
}

raftkv_find_or_make_build() {
  obstacle=''
  if raftkv_is_built "$1"; then
    if [ -n "${raftkv_accept_old_build:-}" ] || ! raftkv_is_outdated "$jar" "$@"; then
      return 0
    fi
    if raftkv_is_running "$@"; then
      obstacle='running processes use it; to run the new code, stop them first'
    fi
  elif raftkv_would_replace_running_code "$@"; then
    obstacle='running processes use an older build of the modules that it needs; stop them first'
  fi
  if ! command -v mvn >/dev/null; then
    obstacle='mvn is not on the PATH; install Maven 3.10 or later'
  elif { [ -d "$target" ] && [ ! -w "$target" ]; } || ! mkdir -p "$raftkv_root/target" 2>/dev/null; then
    obstacle="this user cannot write to $target"
  fi
  if [ -z "$obstacle" ]; then
    # Commands that start at the same time build one after the other, and only the first one has something to do.
    raftkv_locked "$raftkv_root/target/build.pid" 30 raftkv_build "$@" && raftkv_is_built "$1"
  elif [ -n "$jar" ]; then
    raftkv_say "using a build that is older than the sources, because $obstacle"
  else
    raftkv_say "$1 is not built yet, and $obstacle"
    return 1
  fi
}

# The name of the jar ends like the directory: raft-core/explorer has raft-explorer-VERSION.jar.
raftkv_is_built() {
  for jar in "$target/"*"${1##*/}"-[0-9]*.jar; do
    case $jar in
      *-sources.jar | *-javadoc.jar) ;;
      *) [ -f "$jar" ] && [ -d "$target/lib" ] && return ;;
    esac
  done
  jar=''
  return 1
}

# Whether a source is newer than a file. An installation without sources is never outdated. Arguments: the file, the modules.
raftkv_is_outdated() {
  [ -n "$(raftkv_newer_sources "$@")" ]
}

raftkv_newer_sources() (
  built=$1
  shift
  cd "$raftkv_root" && [ -d "$1/src/main" ] || exit 0
  for module do
    shift
    set -- "$@" "$module/pom.xml" "$module/src/main"
  done
  find pom.xml "$@" -newer "$built" 2>/dev/null || true
)

# Whether a process runs one of these modules. It loads classes when it needs them, so its jars must not change.
raftkv_is_running() (
  # BusyBox never cuts the lines short, and has no flag against that.
  processes=$(ps -A -ww -o args= 2>/dev/null || ps -A -o args= 2>/dev/null) || exit
  for module do
    case $processes in *" -cp $raftkv_root/$module/target/"* | *":$raftkv_root/$module/target/"*) exit 0 ;; esac
  done
  exit 1
)

# Whether one of these modules runs, and is older than its sources or those of the modules before it. The first module does not count.
raftkv_would_replace_running_code() (
  shift
  used=''
  for each do
    used="$used $each"
    for own in "$raftkv_root/$each/target/"*[0-9T].jar; do
      # shellcheck disable=SC2086 # the names have no spaces
      if [ -f "$own" ] && raftkv_is_outdated "$own" $used && raftkv_is_running "$each"; then exit 0; fi
    done
  done
  exit 1
)

raftkv_build() {
  if raftkv_is_built "$1" && ! raftkv_is_outdated "$jar" "$@"; then
    return 0
  fi
  if [ -n "$jar" ] && [ "$1" != raft-core ] &&
    ! raftkv_newer_sources "$jar" "$@" | grep -qv '^raft-core/src/main/java/io/raftkv/raft/core'; then
    raftkv_replace_core && return 0 || [ "$?" -eq 3 ] || return 1
  fi
  # Maven does not write a jar again if its content is the same.
  raftkv_maven "$1" && raftkv_is_built "$1" && touch "$jar"
}

# After an edit of the core, builds only raft-core, and gives the module its jar. Returns 3 if the other modules must be compiled
# again, because they would not fit the core's public classes any more.
raftkv_replace_core() (
  copy=$(printf %s "$target"/lib/raft-core-[0-9]*.jar)
  original=$raftkv_root/raft-core/target/${copy##*/}
  [ -f "$copy" ] && [ -f "$original" ] || exit 3
  if raftkv_is_outdated "$original" raft-core raft-core/common; then
    raftkv_maven raft-core && touch "$original" || exit 1
  fi
  signatures=$(raftkv_signatures_of_core "$copy")
  [ -n "$signatures" ] && [ "$signatures" = "$(raftkv_signatures_of_core "$original")" ] || exit 3
  cp "$original" "$copy" && touch "$jar"
)

raftkv_signatures_of_core() ( # JAR
  tools=$(dirname -- "$(raftkv_follow_links "$java")")
  "$tools/jar" -tf "$1" | sed -n 's|^\(io/raftkv/raft/core/.*\)\.class$|\1|p' | sort |
    xargs "$tools/javap" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -protected -constants -cp "$1" | sed -n '/^public /,/^}/p'
)

# Builds a module and those that it uses. Shows each long step, and keeps all that Maven prints in a file.
raftkv_maven() (
  cd "$raftkv_root" && mkdir -p target || exit
  raftkv_say "building $1; the first time this takes a minute or two"
  # JAVA_HOME may name an older Java, which was passed over.
  executable=$(raftkv_follow_links "$java")
  if [ -x "${executable%/*}/javac" ] && [ -r "${executable%/*}/../release" ]; then
    export JAVA_HOME="${executable%/bin/java}"
  fi
  start=$(date +%s)
  { mvn -B -pl "$1" -am package -Dmaven.test.skip=true 2>&1 </dev/null && echo ' built'; } | tee target/build.log |
    while read -r line; do
      case $line in
        *'--- '*':enforce '*' @ raft-kv ---') step='downloading what Maven does not have yet' ;;
        *'--- '*':generate '*) step='generating classes from the .proto files' ;;
        *'--- '*':compile '*) step=compiling ;;
        *'--- '*':copy-dependencies '*) step='copying libraries' ;;
        *) continue ;;
      esac
      module=${line##* @ }
      printf '%5d s  %s: %s\n' $(($(date +%s) - start)) "${module% ---}" "$step" >&2
    done
  if ! tail -n 1 target/build.log | grep -q ' built$'; then
    # With -Werror, the cause is a warning.
    { grep '^\[WARNING\].*\.java' target/build.log | head -n 10; grep '^\[ERROR\]' target/build.log || tail target/build.log; } |
      head -n 40 >&2
    raftkv_say "the build failed; Maven's whole output is in $raftkv_root/target/build.log"
    exit 1
  fi
  raftkv_say "built in $(($(date +%s) - start)) s"
)
