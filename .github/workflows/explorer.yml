name: explorer

# Publishes the page on which one steps through the Raft core, and the page with the lessons about distributed data.
on:
  push:
    branches: [main]
    paths: [raft-core/**, jepsen-lite/**]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

concurrency:
  group: pages

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: raft-core/bin/explorer --print
      - run: cp raft-core/explorer/target/page/explorer.html raft-core/explorer/target/page/index.html
      - run: jepsen-lite/bin/jepsen-lite lesson --page raft-core/explorer/target/page/lessons.html
      - uses: actions/upload-pages-artifact@v5
        with:
          path: raft-core/explorer/target/page
      - id: deployment
        uses: actions/deploy-pages@v5
