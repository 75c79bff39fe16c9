version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /raft-core/example, /raft-core/example-on-disk]
    schedule:
      interval: weekly
    groups:
      # RocksDB comes alone: run the nightly job "upgrade", because the last release must be able to receive its files.
      libraries:
        patterns: ["*"]
        exclude-patterns: ["org.rocksdb:*"]
        update-types: [minor, patch]
    ignore:
      # Later versions have a clause that restricts their use.
      - dependency-name: net.jqwik:*
        versions: [">= 1.10"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/tools, /jepsen-lite]
    schedule:
      interval: monthly
  - package-ecosystem: gomod
    directories: [/benchmarks/go, /jepsen-lite/examples/systems/hashicorp-raft]
    schedule:
      interval: monthly
  - package-ecosystem: npm
    directory: /raft-core/manual
    schedule:
      interval: monthly
  - package-ecosystem: pip
    directory: /raft-core/manual
    schedule:
      interval: monthly
