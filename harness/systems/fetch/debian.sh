# shellcheck shell=sh
# clew_debian FOLDER PACKAGE... unpacks Debian packages into FOLDER, with those that they need and this machine lacks.
# It installs nothing, and needs no root. FOLDER/libraries is their folder of shared libraries.
clew_debian() (
  if ! command -v apt-get >/dev/null; then
    echo "ERROR: there is no apt-get here; this needs Debian" >&2
    exit 1
  fi
  folder=$PWD/$1
  shift
  mkdir -p "$folder" "$TMPDIR/apt/lists/partial" "$TMPDIR/apt/archives/partial" && cd "$TMPDIR/apt" || exit
  # With lists of its own, since the machine's may be old or absent.
  apt() { apt-get -q -o Dir::State::lists="$PWD/lists" -o Dir::Cache="$PWD" -o Acquire::Languages=none "$@"; }
  apt update >&2
  apt --simulate --no-install-recommends install "$@" >plan || exit
  # shellcheck disable=SC2046
  apt download "$@" $(awk '$1 == "Inst" { print $2 }' plan) >&2 || exit
  for package in ./*.deb; do dpkg-deb --extract "$package" "$folder" || exit; done
  cd "$folder" && ln -s usr/lib/*-linux-gnu libraries
)
