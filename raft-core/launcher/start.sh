# shellcheck shell=sh
# What every launcher in a directory `bin` sources first, after it has set `self` to its own file. All of these files are POSIX sh,
# for dash, BusyBox and the bash 3.2 of macOS. They use only flags that GNU, BSD and BusyBox have in common.

# shellcheck disable=SC2154
raftkv_root=$(CDPATH='' cd -P -- "$(dirname -- "$self")/../.." && pwd)

raftkv_say() {
  printf '%s\n' "${0##*/}: $*" >&2
}

case $raftkv_root in
  *:*)
    raftkv_say "Java cannot load classes from $raftkv_root, because a colon separates its class paths; move raft-kv to another directory"
    exit 2
    ;;
  *[![:alnum:]/._-]*)
    # In UTF-8, a character beyond U+FFFF begins with one of these bytes.
    if printf %s "$raftkv_root" | od -An -tx1 | grep -q 'f[0-4]'; then
      raftkv_say "Java cannot load classes from $raftkv_root, because the path has a character beyond U+FFFF, such as an emoji; move raft-kv to another directory"
      exit 2
    fi
    ;;
esac

# In a locale with another character set, such as that of a service without one, Java would garble every key, name and path that is
# not ASCII.
raftkv_callers_locale=${LC_ALL:-}
if [ "$(locale charmap 2>/dev/null)" != UTF-8 ]; then
  if [ "$(uname)" = Darwin ]; then export LC_ALL=en_US.UTF-8; else export LC_ALL=C.UTF-8; fi
fi

# Runs a command while no other process does so with the same lock. The file holds the id of its process. It no longer counts when
# that process has ended, or after some minutes, because the id may then be another process's.
#
# Arguments: the file, the minutes, the command.
raftkv_locked() (
  lock=$1 minutes=$2 waited=0
  shift 2
  me=$(exec sh -c 'echo "$PPID"') # this subshell, which goes on if only the launcher is killed
  until (set -C && echo "$me" >"$lock") 2>/dev/null; do
    if [ "$waited" -gt 2 ] && [ ! -s "$lock" ] && ! (echo "$me" >"$lock.$me" && rm "$lock.$me") 2>/dev/null; then
      rm -f "$lock" "$lock.$me"
      break # nothing can be written, as on a full disk; the command will say so
    fi
    raftkv_remove_abandoned_lock "$lock" "$minutes" "$me"
    [ "$waited" -ne 3 ] || raftkv_say "waiting for process $(cat "$lock" 2>/dev/null); if that is no command of raft-kv, delete $lock"
    sleep 1
    waited=$((waited + 1))
  done
  status=0
  ("$@") || status=$?
  [ "$(cat "$lock" 2>/dev/null)" != "$me" ] || rm -f "$lock"
  exit "$status"
)

# One process at a time, or it could remove the lock that another has just taken.
raftkv_remove_abandoned_lock() { # FILE MINUTES OWN_ID
  if mkdir "$1.check" 2>/dev/null; then
    holder=$(cat "$1" 2>/dev/null) || holder=''
    if [ -n "$holder" ] && { [ "$holder" = "$3" ] || ! kill -0 "$holder" 2>/dev/null; } || raftkv_is_older "$1" "$2"; then
      rm -f "$1"
    fi
  elif ! raftkv_is_older "$1.check" 1; then
    return 0
  fi
  rmdir "$1.check" 2>/dev/null || true
}

raftkv_is_older() { # FILE MINUTES
  [ -n "$(find "$1" -prune -mmin "+$2" 2>/dev/null)" ]
}

java_options=${RAFTKV_JAVA_OPTS:-}

# For use after raftkv_find_build. If RAFTKV_CORE_CLASSES names a directory with the classes of another Raft core, as `exercise`
# does with a student's, puts it first on the class path. Otherwise returns 1.
raftkv_use_other_core() {
  [ -n "${RAFTKV_CORE_CLASSES:-}" ] || return 1
  # Java would ignore a missing directory, and run the project's core.
  if [ ! -f "$RAFTKV_CORE_CLASSES/io/raftkv/raft/core/Raft.class" ]; then
    raftkv_say "RAFTKV_CORE_CLASSES names $RAFTKV_CORE_CLASSES, which has no compiled core; correct or unset it"
    exit 2
  fi
  class_path=$RAFTKV_CORE_CLASSES:$class_path
}

# Replaces this process with Java. Arguments: the JVM's flags, which those of RAFTKV_JAVA_OPTS override, then --, then the main
# class and its arguments.
#
# With raftkv_quote_command=yes, prints the command instead, for `eval`. A launcher whose program starts those of the user prepares
# that in a subshell: its own variables, such as `target` and `cache`, would otherwise replace those that the user has exported.
raftkv_exec() {
  # The JVM refuses to start with two collectors, so one from the environment replaces ours.
  has_collector=''
  for raftkv_collector in Serial Parallel G1 Z Shenandoah; do
    case "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
      *"-XX:+Use${raftkv_collector}GC"*) [ -n "${raftkv_print_arguments:-}" ] || has_collector=yes ;;
    esac
  done
  is_flag=yes
  for argument do
    shift
    case $is_flag,$has_collector,$argument in yes,yes,-XX:+UseSerialGC | yes,yes,-XX:+UseG1GC) continue ;; esac
    if [ -n "$is_flag" ] && [ "$argument" = -- ]; then
      is_flag=''
      set -f
      # shellcheck disable=SC2086 # split into words, as documented
      set -- "$@" $java_options -cp "$class_path"
    else
      set -- "$@" "$argument"
    fi
  done
  # Without these, the JVM warns when Netty, protobuf or RocksDB use native code and sun.misc.Unsafe.
  set -- --enable-native-access=ALL-UNNAMED -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow "$@"
  # The image has no shell, and keeps these arguments in a file.
  if [ -n "${raftkv_print_arguments:-}" ]; then
    set -- printf '%s\n' "$@"
  else
    set -- "$java" "$@"
  fi
  if [ -n "${raftkv_quote_command:-}" ]; then
    [ "${LC_ALL:-}" = "$raftkv_callers_locale" ] || printf 'export LC_ALL=%s; ' "$LC_ALL"
    raftkv_quote exec "$@"
    exit
  fi
  exec "$@"
}

raftkv_quote() { # WORD...
  for word do
    case $word in *\'*) word=$(printf '%s\n' "$word" | sed "s/'/'\\\\''/g") ;; esac
    printf "'%s' " "$word"
  done
}

# shellcheck source-path=SCRIPTDIR
. "$raftkv_root/raft-core/launcher/java.sh"
. "$raftkv_root/raft-core/launcher/build.sh"
. "$raftkv_root/raft-core/launcher/cache.sh"
