# The linters and all tests, on each push and pull request.
name: test

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    container:
      image: golang:bookworm # Debian 12 with git, and with Go for the store on hashicorp/raft.
      options: --privileged --init --shm-size=4g
    timeout-minutes: 90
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
          key: test-${{ github.sha }}
          restore-keys: test-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/histories
        with:
          url: ${{ vars.CLEW_HISTORIES_URL }}
      - name: Run .ci/run, with the seeds of this commit
        shell: bash
        run: CLEW_TEST_SEED=$((16#${GITHUB_SHA:0:7})) .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            build/*.log
            build/release/Testing/Temporary/LastTest.log
            /tmp/clew-test-*
