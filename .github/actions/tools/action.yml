name: tools
description: Installs fixed versions of the programs that the tests run, which the image of a runner changes or lacks.

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
        cache: false
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: azure/setup-helm@v5
      with:
        version: v3.19.0
    - shell: bash
      env:
        GH_TOKEN: ${{ github.token }}
      run: |
        mkdir "$RUNNER_TEMP/pinned" && cd "$RUNNER_TEMP/pinned"
        gh release download v0.11.0 --repo koalaman/shellcheck --pattern '*.linux.x86_64.tar.xz'
        gh release download v3.4.23 --repo etcd-io/etcd --pattern '*-linux-amd64.tar.gz'
        for archive in *.tar.*; do tar --extract --strip-components=1 --file "$archive"; done
        gh release download 2.3.3-0 --repo mamba-org/micromamba-releases --pattern micromamba-linux-64 --output micromamba
        chmod +x micromamba
        echo "$PWD" >>"$GITHUB_PATH"
