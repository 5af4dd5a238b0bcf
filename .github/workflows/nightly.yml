# Each step of .ci/nightly on a machine of its own, and one summary.
name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "steps=$(.ci/nightly --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  step:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    runs-on: ubuntu-24.04
    container:
      image: golang:bookworm
      options: --privileged --init --shm-size=4g
    timeout-minutes: 350
    env:
      CCACHE_DIR: /var/cache/ccache
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The linters compare with the first release.
      - uses: actions/cache@v4
        with:
          path: |
            /var/cache/ccache
            ~/.cache/clew-lint
          key: nightly-${{ matrix.step }}-${{ github.sha }}
          restore-keys: |
            nightly-${{ matrix.step }}-
            test-
      - uses: ./.github/actions/histories
        with:
          url: ${{ vars.CLEW_HISTORIES_URL }}
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/nightly ${{ matrix.step }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.step }}
          path: build/nightly

  summary:
    needs: step
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          path: build/nightly
          merge-multiple: true
      - run: .ci/nightly --summary >>"$GITHUB_STEP_SUMMARY"
