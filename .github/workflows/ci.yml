name: ci
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  affected:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/prepare
      - uses: ./.github/actions/test
        with:
          script: test
          options: --base ${{ github.event.pull_request.base.sha }}
          artifact: output-affected

  test:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # The compatibility tests check out released commits, so every job needs the full history.
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/prepare
      - uses: ./.github/actions/test
        with: { script: test, options: --full, artifact: output-test }
      # The report of every push is kept. Its seed is fixed, so that one commit has one outcome.
      - uses: ./.github/actions/test
        with: { script: rehearse, options: --seed 1, artifact: output-rehearsal }
      - uses: actions/upload-artifact@v4
        with:
          name: rehearsal
          path: .moult/reports
          include-hidden-files: true

  machines:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    # The parts e2e and releases take hours on two cores.
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [core, e2e, releases, images, packages]
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/prepare
        with:
          part: ${{ matrix.part }}
      - uses: ./.github/actions/test
        with:
          script: test:machines
          options: --part ${{ matrix.part }}
          artifact: output-${{ matrix.part }}
