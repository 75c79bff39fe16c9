# Copy this file to .github/workflows/ in a Go project. Replace OWNER, and choose a release.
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
      - uses: actions/setup-go@v7
        with: { go-version: stable }
      - run: go build -o my-node .
      - uses: OWNER/raft-kv/jepsen-lite@v0.1.0-SNAPSHOT
        with:
          node: ./my-node
          workload: lin-kv
