# Copy this to .gitlab-ci.yml in a Go project. Replace OWNER, and choose a release.
include:
  - remote: https://github.com/OWNER/raft-kv/releases/download/v0.1.0-SNAPSHOT/jepsen-lite.gitlab-ci.yml
    inputs:
      node: ./my-node
      workload: lin-kv
      image: golang:1-trixie

jepsen-lite:
  before_script:
    - go build -o my-node .
