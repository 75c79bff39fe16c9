# Copy this to .gitlab-ci.yml in a Python project. Replace OWNER, and choose a release.
include:
  - remote: https://github.com/OWNER/raft-kv/releases/download/v0.1.0-SNAPSHOT/jepsen-lite.gitlab-ci.yml
    inputs:
      node: python3 broadcast.py
      workload: broadcast
