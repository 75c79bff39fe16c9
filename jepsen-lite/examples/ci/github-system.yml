# Copy this file to .github/workflows/ in a project with a system.yaml, and set the repository variable RAFT_KV_ARCHIVE to the URL of
# raft-kv-VERSION.tar.gz.
name: faults
on: [push, pull_request]
permissions:
  contents: read
jobs:
  faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      RAFT_KV_ARCHIVE: ${{ vars.RAFT_KV_ARCHIVE }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 21 }
      # Also build or install your servers here.
      - run: sudo apt-get update && sudo apt-get install -y iproute2 nftables
      - run: mkdir .raft-kv && curl -fsSL "$RAFT_KV_ARCHIVE" | tar -xz -C .raft-kv --strip-components=1
      # Each run of the workflow tries other seeds.
      - run: .raft-kv/jepsen-lite/bin/jepsen-lite run --system system.yaml --seed "${GITHUB_RUN_NUMBER}001" --report report
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: report, path: report }
