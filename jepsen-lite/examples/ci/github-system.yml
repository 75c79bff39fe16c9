# Copy this file to .github/workflows/ in a project with a system.yaml. Replace OWNER, and choose a release.
name: faults
on: [push, pull_request]
permissions:
  contents: read
jobs:
  faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      # Build or install your servers here.
      - uses: OWNER/raft-kv/jepsen-lite@v0.1.0-SNAPSHOT
        with:
          system: system.yaml
