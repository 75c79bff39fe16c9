# To be sourced. Builds the server if necessary, and sets `run`, the command that runs one of its classes.

here="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)"
source "$here/../../kv-client/bin/.find-jdk.sh"
source "$here/../../kv-client/bin/.use-utf8.sh"
source "$here/../../kv-client/bin/.find-build.sh"
raftkv_find_build kv-server raft-core kv-client || exit 2
source "$here/../../kv-client/bin/.find-cache.sh"

# The purpose of the flags:
#   G1GC                   removes old objects before the heap has grown to its limit, unlike the serial collector: a loaded
#                          server takes two thirds of the memory, and is as fast
#   Xms, Xmn, ReservedCodeCacheSize, MALLOC_ARENA_MAX
#                          limit an idle server to less than 200 MiB, so that three of them fit on a small machine; a young
#                          generation of 32 MiB keeps collections rare and short under load
#   TrimNativeHeapInterval returns what RocksDB and the compilers have freed to the operating system
#   ExplicitGCInvokesConcurrent
#                          lets a server that has become idle shrink its heap without a long pause (HeapReturn)
#   Xss                    allows each thread to parse the most deeply nested transaction, which needs a quarter of this
#                          size; unused parts of a stack take no memory
#   Xmx                    limits the heap: uncommitted entries (64 MiB), the log's cache (16 MiB) and the budget for clients.
#                          The network's buffers may grow as large, so a larger heap raises that budget (MemoryBudget)
#   leakDetection          would record a stack trace for one buffer in 128, which is useful only for developers
#   ExitOnOutOfMemoryError stops a server without memory, which could otherwise keep running in part; its peers continue
#   native-dir             keeps RocksDB's library unpacked, which saves a quarter of a second of processor time
#   practice-reads         lets a server without clients prepare for the first ones
#   LoopOptsCount to InlineSmallCode
#                          spare the optimizing compiler 40 % of its work, with which it competes with the first clients. Its
#                          code is as fast, because a server has few loops
#   Tier2...NotifyFreqLog  keep the optimizing compiler away from a method until it has run 131,072 times: a few seconds under
#                          full load, and many minutes at a hundred writes a second, where compiling costs more than it saves.
#                          They help only if the archive below was made with them, so RAFTKV_JAVA_OPTS cannot compare them
#   G1UseConcRefinement, AsyncDeflationInterval
#                          stop two threads of the JVM from waking 16 times a second in an idle server. The work of the first one
#                          moves into the pauses of the collector
#   Xlog                   sends the JVM's warnings to the log, except those about its class archive
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
# RocksDB would start a shell to find this out.
if [[ -z "${ROCKSDB_MUSL_LIBC:-}" ]]; then
  export ROCKSDB_MUSL_LIBC=false
  if compgen -G "/lib/ld-musl-*" >/dev/null; then ROCKSDB_MUSL_LIBC=true; fi
fi
jvm_flags=(
  -XX:+UseG1GC -Xms64m -Xmn32m -Xmx512m -Xss1m -XX:ReservedCodeCacheSize=64m
  -XX:+ExplicitGCInvokesConcurrent
  -XX:+ExitOnOutOfMemoryError -Dio.netty.leakDetection.level=disabled "-Draftkv.native-dir=${cache:+$cache/native}"
  -XX:LoopOptsCount=5 -XX:FreqInlineSize=120 -XX:MaxInlineLevel=8 -XX:InlineSmallCode=1200
  -XX:Tier2InvokeNotifyFreqLog=17 -XX:Tier2BackedgeNotifyFreqLog=20 -XX:TrimNativeHeapInterval=10000
  -XX:+UnlockDiagnosticVMOptions -XX:-G1UseConcRefinement -XX:AsyncDeflationInterval=10000
  -Draftkv.practice-reads=800
  -Xlog:disable -Xlog:all=warning:stderr:uptime,level,tags '-Xlog:cds*=off:stderr'
  --enable-native-access=ALL-UNNAMED -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow
)

# Huge pages are meant for a server with many keyspaces, which uses much of its heap in turn. They cost an idle server about
# 10 MiB. Only where Linux offers them on request: elsewhere they are used anyway, or the JVM would warn.
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
  jvm_flags+=(-XX:+UseTransparentHugePages)
fi

# Archives loaded classes for the next start, which saves half of the processor time and 25 MiB. JDK 25 and later also
# archive linked classes, and how methods are used under load. The JVM can then optimize a method without profiling it again,
# which gives a new cluster 1.5 times as many first puts.
if [[ "$(raftkv_java_version "$java")" -ge 25 ]]; then
  archive="$cache/kv-server.aot"
  make_flag=-XX:AOTCacheOutput
  use_flag=-XX:AOTCache
  load_seconds=6
  jvm_flags+=('-Xlog:aot*=off:stderr')
else
  archive="$cache/kv-server.jsa"
  make_flag=-XX:ArchiveClassesAtExit
  use_flag=-XX:SharedArchiveFile
  load_seconds=0
fi

# Creates the archive in a temporary file and moves it, because servers that run may be using the former one.
make_archive() {
  local scratch
  scratch="$(mktemp -d)"
  echo "${0##*/}: preparing for the first start, which takes about $((load_seconds + 9)) s" >&2
  "$java" "${jvm_flags[@]}" "$make_flag=$archive.$$" -cp "$class_path" \
    io.raftkv.server.rehearsal.Rehearsal "$scratch" "${load_seconds}000" >/dev/null 2>&1 || true
  if [[ -e "$archive.$$" ]]; then
    mv "$archive.$$" "$archive"
  fi
  rm -rf "$scratch"
}

# Without a directory that keeps it, no archive is created, and each server unpacks RocksDB's library for itself.
if [[ -n "$cache" ]] && raftkv_is_outdated_archive "$archive"; then
  # Servers that start at the same time wait for the first one.
  (
    flock 9 2>/dev/null || true
    ! raftkv_is_outdated_archive "$archive" || make_archive
  ) 9<"$cache"
fi
use_archive=()
if [[ -e "$archive" ]]; then
  use_archive=("$use_flag=$archive")
fi

# RAFTKV_JAVA_OPTS: additional flags for the JVM, for example for a debugger.
read -r -a more_flags <<<"${RAFTKV_JAVA_OPTS:-}"
run=("$java" "${jvm_flags[@]}" "${use_archive[@]}" "${more_flags[@]}" -cp "$class_path")
