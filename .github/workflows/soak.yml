name: soak
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
concurrency: soak

jobs:
  soak:
    runs-on: ubuntu-24.04
    # The maximum on GitHub's runners. Split a part that approaches it.
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part:
          [
            mutations,
            packages,
            images,
            consul-kills,
            consul,
            consul-v3,
            etcd,
            postgres,
            defined-faults,
            versions,
            hosts,
            vm,
            recovery,
            maintenance,
            packaging,
            drills,
            scenarios,
            services,
          ]
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - if: matrix.part == 'versions'
        uses: actions/setup-go@v5
        with: { go-version: '1.26', cache-dependency-path: e2e/go-modules/*/go.sum }
      - uses: ./.github/actions/prepare
        with:
          part: ${{ matrix.part }}
      - uses: ./.github/actions/test
        with:
          script: test:soak
          options: --part ${{ matrix.part }}
          artifact: output-${{ matrix.part }}
