#!/bin/sh
# The job behind action.yml and gitlab.yml: gets the tester of a release, Java and the programs that faults need, and runs a test.
# Its inputs are the variables JEPSEN_*. Its own variables begin with job_, because the servers inherit the user's.
set -eu

job_report=${JEPSEN_REPORT:-jepsen-lite-report}
job_version=${JEPSEN_VERSION:-}
job_version=${job_version#v}
job_release=${JEPSEN_RELEASE:-${GITHUB_SERVER_URL:-https://github.com}/${JEPSEN_REPOSITORY:-}/releases/download/v$job_version}
job_files=$(mktemp -d)
trap 'rm -rf "$job_files"' EXIT

output() {
  printf '%s\n' "$1" >>"${GITHUB_OUTPUT:-/dev/null}"
}

# Leaves the same files as the tester would, so that a job that could not begin is never taken for a pass.
fail() {
  job_text=$(printf %s "$1" | tr '[:cntrl:]' ' ')
  printf 'jepsen-lite: %s\n' "$job_text" >&2
  job_text=$(printf %s "$job_text" | sed 's/&/\&amp;/g; s/</\&lt;/g; s/>/\&gt;/g')
  mkdir -p -- "$job_report"
  printf '<h3>unknown: %s</h3>\n' "$job_text" | tee -- "$job_report/summary.md" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
  printf '<testsuite name="jepsen-lite" tests="1" errors="1"><testcase name="setup"><error>%s</error></testcase></testsuite>\n' \
    "$job_text" >"$job_report/junit.xml"
  output verdict=unknown
  exit 2
}

check_inputs() {
  case ${JEPSEN_SYSTEM:+system}${JEPSEN_NODE:+node} in
    system) [ -f "$JEPSEN_SYSTEM" ] || fail "system: $JEPSEN_SYSTEM does not exist in $PWD; check out your repository first" ;;
    node) [ -n "${JEPSEN_WORKLOAD:-}" ] || fail "node needs the input workload, such as lin-kv" ;;
    *) fail "give exactly one of the inputs system and node" ;;
  esac
  case $job_version in
    *[!0-9A-Za-z.-]*) ;;
    [0-9]*.[0-9]*.[0-9]*) return ;;
  esac
  fail "'${JEPSEN_VERSION:-}' is not a release; use a tag such as v1.0.0 after the @, or as the input version"
}

get_tester() {
  job_archive=jepsen-lite-$job_version.tar.gz
  for job_file in SHA256SUMS "$job_archive"; do
    curl --fail --silent --show-error --location --retry 3 --output "$job_files/$job_file" --url "$job_release/$job_file" ||
      fail "cannot download $job_file of the release $job_version; check the inputs version and release"
  done
  job_sum=$(cd "$job_files" && { sha256sum "$job_archive" 2>/dev/null || shasum -a 256 "$job_archive"; })
  grep -qxF -- "$job_sum" "$job_files/SHA256SUMS" || fail "$job_archive does not match SHA256SUMS; run the job again, or check the input release"
  tar -xzf "$job_files/$job_archive" -C "$job_files" --strip-components=1
}

as_root() {
  if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo -n "$@"; fi
}

has_java() {
  sh "$job_files/raft-core/launcher/java.sh" 2>/dev/null
}

# Prints the package of each PROGRAM:PACKAGE whose program is missing.
missing() (
  PATH=$PATH:/usr/sbin:/sbin
  for pair do
    [ -x "$(command -v "${pair%:*}")" ] || echo "${pair#*:}"
  done
)

missing_packages() {
  has_java || echo openjdk-25-jre-headless
  job_wanted="${JEPSEN_NEMESIS:-} ${JEPSEN_ARGUMENTS:-}"
  if [ -n "${JEPSEN_SYSTEM:-}" ]; then
    missing ip:iproute2 nft:nftables
    job_wanted="$job_wanted power-loss $(cat -- "$JEPSEN_SYSTEM")"
  fi
  case $job_wanted in *power-loss*) missing mkfs.ext4:e2fsprogs losetup:mount perl:perl-base ;; esac
  case $job_wanted in *clock-*) missing faketime:faketime ;; esac
}

# Only Java is essential. The tester itself says which faults it cannot test without the rest.
install_packages() {
  # shellcheck disable=SC2046 # the names have no spaces
  set -- $(missing_packages)
  if [ $# -gt 0 ]; then
    as_root apt-get update -qq || true # one broken source need not matter
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" ||
      echo "jepsen-lite: cannot install $*; do that in an earlier step" >&2
  fi
  has_java || fail "there is no Java 25 or later, and apt-get could not install it; install it in an earlier step"
}

run_test() {
  set -- "--report=$job_report" "--seed=${JEPSEN_SEED:-${GITHUB_RUN_NUMBER:-${CI_PIPELINE_IID:-1}}00001}"
  job_within=${JEPSEN_NODE:+2m} job_plan=${JEPSEN_SYSTEM:+${JEPSEN_NEMESIS:+--require-plan}}
  while read -r job_argument; do
    case $job_argument in
      '') continue ;;
      --within* | --schedule* | --runs*) job_within='' job_plan='' ;;
      --require-plan) job_plan='' ;;
    esac
    set -- "$@" "$job_argument"
  done <<END
${JEPSEN_ARGUMENTS:-}
END
  job_within=${JEPSEN_WITHIN:-$job_within}
  [ -n "$job_within" ] || set -- ${job_plan:+"$job_plan"} "$@"
  "$job_files/jepsen-lite/bin/jepsen-lite" run ${JEPSEN_SYSTEM:+"--system=$JEPSEN_SYSTEM"} ${JEPSEN_NODE:+"--node=$JEPSEN_NODE"} \
    ${JEPSEN_WORKLOAD:+"--workload=$JEPSEN_WORKLOAD"} ${JEPSEN_NEMESIS:+"--nemesis=$JEPSEN_NEMESIS"} \
    ${job_within:+"--within=$job_within"} "$@"
}

output "artifact=jepsen-lite-${GITHUB_JOB:-report}-${job_files##*.}"
check_inputs
get_tester
install_packages
rm -f -- "$job_report/junit.xml"
job_status=0
# The commands that the tester suggests must not name this temporary directory.
export RAFTKV_JAVA_OPTS="-Draftkv.jepsen.program=jepsen-lite ${RAFTKV_JAVA_OPTS:-}"
run_test || job_status=$?
if [ ! -s "$job_report/junit.xml" ] || { [ -n "${GITHUB_STEP_SUMMARY:-}" ] && [ ! -s "$GITHUB_STEP_SUMMARY" ] && [ "$job_status" -gt 1 ]; }; then
  fail "the tester ended with exit status $job_status before it had a verdict; see the log of the job"
fi
case $job_status in
  0) output verdict=good ;;
  1) output verdict=violation ;;
  *) output verdict=unknown ;;
esac
exit "$job_status"
