#!/usr/bin/env bash
# Builds and runs checkers/library/example as a project outside the checkout.
#   consumer.sh installed PREFIX   with find_package
#   consumer.sh archive FILE       with FetchContent from clew's archive; only configures
#   consumer.sh fetched            with FetchContent from this repository's HEAD; compiles the checker
set -euo pipefail
top=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r "$top/checkers/library/example" "$work/example"

fail() {
  echo "consumer.sh: $1" >&2
  exit 1
}

case ${1:-} in
installed)
  [ "$(ls "${2:?give the prefix}/include")" = clew ] || fail "headers were installed outside include/clew"
  options=(-DCMAKE_PREFIX_PATH="$2" -DCMAKE_DISABLE_FIND_PACKAGE_nlohmann_json=ON)
  ;;
archive) options=(-DCLEW_ARCHIVE="${2:?give the archive}") ;;
fetched) options=(-DCLEW_GIT_URL="file://$top" -DCLEW_GIT_TAG="$(git -C "$top" rev-parse HEAD)") ;;
*) fail "usage: consumer.sh installed PREFIX | archive FILE | fetched" ;;
esac

cmake -S "$work/example" -B "$work/build" -G Ninja --no-warn-unused-cli "${options[@]}" \
  -DCMAKE_EXPORT_COMPILE_COMMANDS=ON -DCMAKE_CXX_FLAGS="-Wall -Wextra -Werror"
if grep -iE '^(boost|openssl|libssh|.*fuse|cli11|simdjson|zlib|libarchive|ccache|CMAKE_PROJECT_VERSION)[^:]*:' \
  "$work/build/CMakeCache.txt"; then
  fail "clew put these entries into the consumer's cache"
fi
command=$(grep '"command":.*map_test.cpp' "$work/build/compile_commands.json")
[ "$(grep -oE ' -(I|isystem )' <<<"$command" | wc -l)" = 1 ] || fail "expected one include folder: $command"
if [ "$1" = archive ]; then
  [ "$(grep -c '"command":' "$work/build/compile_commands.json")" = 1 ] || fail "it would compile more than the example"
  exit
fi

cmake --build "$work/build" --parallel "$(nproc)"
"$work/build/map_test"
