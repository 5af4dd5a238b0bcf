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
        run: tar --ignore-failed-read -czSf build/runs.tar.gz /tmp/clew-test-* /dev/shm/clew-test-* # An artifact takes no sockets or links.
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            build/*.log
            build/release/Testing/Temporary/LastTest.log
            build/runs.tar.gz

  # The README's commands, with no setting of the machine changed but where it says so.
  first-commands:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: ubuntu, runner: ubuntu-24.04 }
          - { name: conda-forge, runner: ubuntu-22.04, toolchain: conda }
          - { name: unprivileged container, runner: ubuntu-24.04, image: "debian:12" }
          - { name: fedora, runner: ubuntu-24.04, image: "fedora:latest", micromamba: true }
          - { name: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.image }}
    timeout-minutes: 60
    env:
      CLEW_TOOLCHAIN: ${{ matrix.toolchain }}
    steps:
      - uses: actions/checkout@v4
      - if: matrix.toolchain || matrix.micromamba
        uses: mamba-org/setup-micromamba@v2
      - if: ${{ !matrix.toolchain && !matrix.image }}
        run: sudo apt-get update && grep -v '^#' packages.txt | xargs sudo apt-get install -y --no-install-recommends
      - name: Allow the lab, since arm64 has no simulator
        if: runner.arch == 'ARM64'
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./clew test etcd
      - run: ./clew self-test
