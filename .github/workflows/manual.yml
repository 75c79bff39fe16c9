name: manual

# Publishes the manual with its Javadoc, the explorer and the lessons.
on:
  push:
    branches: [main]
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
      - uses: ./.github/actions/maven
      - run: raft-core/bin/manual --print
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/manual
      - id: deployment
        uses: actions/deploy-pages@v5
