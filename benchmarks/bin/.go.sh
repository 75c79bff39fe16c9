# shellcheck shell=sh disable=SC2154
# To be sourced. Runs a program of benchmarks/go, which compares the server with etcd through etcd's own client.

raftkv_exec_go() { # PROGRAM ARGUMENT...
  program=$1
  shift
  cd -P "$(dirname -- "$self")/../.." || exit 2
  for needed in go etcd etcdutl; do
    command -v "$needed" >/dev/null || {
      echo "$program: $needed is not on the PATH; install Go, and etcd 3.7 with etcdutl" >&2
      exit 2
    }
  done
  go build -C benchmarks/go -o "../target/$program" "./$program" || exit 2
  kv-server/bin/kv-server --version >/dev/null || exit 2 # builds it
  export raftkv_accept_old_build=yes
  exec "benchmarks/target/$program" "$@"
}
