# shellcheck shell=sh disable=SC2154
# To be sourced. Builds the benchmarks if a source is newer.

# shellcheck source=raft-core/launcher/start.sh
. "$(dirname -- "$self")/../../raft-core/launcher/start.sh"
raftkv_find_build benchmarks raft-core/common raft-core raft-core/testkit raft-core/playback kv-client kv-server \
  jepsen-lite/checker jepsen-lite/model-checker jepsen-lite || exit 1

# RAFTKV_JAVA_OPTS is meant for the servers that are measured.
java_options=''

raftkv_exec_benchmark() { # CLASS ARGUMENT...
  raftkv_exec -Xmx2g "-Draftkv.benchmark.dir=$(cd -P "$target" && pwd)" -- "$@"
}
