# Copy this file to .github/workflows/ in a Go project, and set the repository variable RAFT_KV_ARCHIVE to the URL of
# raft-kv-VERSION.tar.gz. A seed repeats a failure only with the same version.
name: faults
on: [push, pull_request]
permissions:
  contents: read
jobs:
  faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      RAFT_KV_ARCHIVE: ${{ vars.RAFT_KV_ARCHIVE }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 21 }
      - uses: actions/setup-go@v6
        with: { go-version: stable }
      - run: mkdir .raft-kv && curl -fsSL "$RAFT_KV_ARCHIVE" | tar -xz -C .raft-kv --strip-components=1
      - run: go build -o my-node .
      # Each run of the workflow tries other seeds.
      - run: .raft-kv/jepsen-lite/bin/jepsen-lite run --node ./my-node --workload lin-kv --within 2m --seed "${GITHUB_RUN_NUMBER}00000" --report report
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: report, path: report }
