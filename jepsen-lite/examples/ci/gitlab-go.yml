# Copy this job to .gitlab-ci.yml in a Go project, and set the CI/CD variable RAFT_KV_ARCHIVE to the URL of
# raft-kv-VERSION.tar.gz. A seed repeats a failure only with the same version.
faults:
  image: golang:1-trixie
  timeout: 15m
  before_script:
    - apt-get update && apt-get install -y --no-install-recommends openjdk-21-jre-headless
  script:
    - mkdir .raft-kv && curl -fsSL "$RAFT_KV_ARCHIVE" | tar -xz -C .raft-kv --strip-components=1
    - go build -o my-node .
    # Each pipeline tries other seeds.
    - .raft-kv/jepsen-lite/bin/jepsen-lite run --node ./my-node --workload lin-kv --within 2m --seed "${CI_PIPELINE_IID}00000" --report report
  artifacts:
    when: on_failure
    paths: [report]
