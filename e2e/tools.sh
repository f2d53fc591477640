# Installs what e2e/tools.txt pins, Go programs and Debian's packages, and sets the environment of our Python code. Sourcing it
# installs nothing, and needs no root.
#
# A function that fills a folder of the cache does so only the first time, and prints the folder. Call it as `folder=$(..)` and
# nothing more: after `local`, `if` or `!`, or before `&&` or `||`, bash would ignore its failures.
e2e=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tools=${XDG_CACHE_HOME:-$HOME/.cache}/postern/tools

# Tests and benchmarks import the package `rigs`.
[[ :${PYTHONPATH:-}: == *":$e2e/python:"* ]] || PYTHONPATH=$e2e/python${PYTHONPATH:+:$PYTHONPATH}
export PYTHONPATH PYTHONDONTWRITEBYTECODE=1

# With the same flags, Go compiles a library once for all programs. Without debug information, that takes a fifth less time.
go_flags='-trimpath -buildvcs=false -gcflags=all=-dwarf=false'

# give_up WHAT HINT
give_up() {
  printf '%s: %s\nhint: %s\n' "$0" "$1" "$2" >&2
  exit 1
}

digest() { sha256sum | cut -c1-12; }

# pinned SOURCE NAME: prints these packages of the list, on one line.
pinned() {
  awk -v source="$1" -v name="$2" '$1 == source && $2 == name { for (i = 3; i <= NF; i++) all = all " " $i }
    END { if (all == "") exit 1; print substr(all, 2) }' "$e2e/tools.txt" ||
    give_up "no packages of $1 have the name '$2'" "add them to e2e/tools.txt"
}

# atomically FOLDER COMMAND ARGUMENT..: `COMMAND NEW ARGUMENT..` creates the folder in another place, from which it is moved.
atomically() (
  set -e
  if [ ! -d "$1" ]; then
    echo "installing ${1##*/}" >&2
    mkdir -p "$tools"
    new=$(mktemp -d "$tools/.new.XXXXXX")
    trap 'rm -rf "$new"' EXIT
    "$2" "$new/made" "${@:3}" >&2
    # Another run may have put it there in the meantime.
    mv -T "$new/made" "$1" 2>/dev/null || [ -d "$1" ]
  fi
  echo "$1"
)

# in_place FOLDER COMMAND ARGUMENT..: the same for programs that remember where they were installed.
in_place() (
  set -e
  if [ ! -e "$1/installed" ]; then
    echo "installing ${1##*/}" >&2
    mkdir -p "$tools"
    rm -rf "$1"
    "$2" "$1" "${@:3}" >&2
    touch "$1/installed"
  fi
  echo "$1"
)

# provide pip|conda|npm|go NAME [PACKAGE..]: installs these packages of the list, and any further ones. The folder is a virtual
# environment, is a conda prefix, has node_modules, or has the programs.
provide() {
  local packages how=atomically
  packages="$(pinned "$1" "$2") ${*:3}" || return
  [[ $1 != pip && $1 != conda ]] || how=in_place
  $how "$tools/$2-$1-$(digest <<<"$packages")" "$1_install" $packages
}

# Each of these four takes a new folder, and packages.
pip_install() { python3 -m venv "$1" && "$1/bin/pip" install --quiet --disable-pip-version-check "${@:2}"; }
npm_install() {
  mkdir "$1" && npm install --prefix "$1" --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact "${@:2}"
}
go_install() { GOBIN=$1 run_go -C / install "${@:2}"; }
conda_install() {
  command -v micromamba >/dev/null || give_up "micromamba is needed to download ${*:2}, and is not installed" \
    "install it, see https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html${or_else:-}"
  CONDA_PKGS_DIRS=$1.work/packages MAMBA_REGISTER_ENVS=false micromamba create --quiet --yes --root-prefix "$1.work/root" \
    --prefix "$1" --override-channels --channel conda-forge "${@:2}" </dev/null ||
    give_up "micromamba could not install ${*:2}" "'micromamba search -c conda-forge ${2%%=*}' lists the versions"
  rm -rf "$1.work"
}

# run_go ARGUMENT..: a Go that is too old for a module fetches a newer one, also where its distribution has switched that off.
run_go() {
  command -v go >/dev/null || give_up "go is needed, and is not installed" "install Go 1.21 or newer, see https://go.dev/dl"
  GOTOOLCHAIN=auto GOFLAGS=$go_flags CGO_ENABLED=0 go "$@"
}

# go_programs NAME MODULE PACKAGE..: compiles these programs with the versions that the go.mod in the folder MODULE pins.
go_programs() {
  local sums
  sums=$(find "$2" -name 'go.*' -o -name '*.go' -o -name '*.rego' | LC_ALL=C sort | xargs -d '\n' sha256sum | cut -c-64)
  atomically "$tools/$1-$(digest <<<"$sums ${*:3}")" go_build "${@:2}"
}
go_build() { run_go -C "$2" build -ldflags='-s -w' -o "$1/" "${@:3}"; }

# debian_programs PACKAGE PROGRAM..: unpacks programs of a package whose installation would start a server. It needs no root.
debian_programs() { atomically "$tools/$1-unpacked" debian_unpack "$@"; }
debian_unpack() (
  mkdir "$1"
  cd "$1"
  apt-get download -qq "$2" || { apt_in_turn update && apt-get download -qq "$2"; }
  programs=("${@:3}")
  dpkg-deb --fsys-tarfile "$2"_*.deb | tar -x --strip-components 3 "${programs[@]/#/./usr/bin/}"
  rm "$2"_*.deb
)

# apt_install PACKAGE..: needs root. No server is started.
apt_install() {
  apt_in_turn update >&2 && RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt_in_turn install -y --no-install-recommends "$@" >&2
}

# Steps run at the same time, and apt-get fails instead of waiting while another has its locks.
apt_in_turn() { flock --close /etc/apt apt-get -qq "$@"; }

# need PROGRAM [PACKAGE..]: installs the packages, or the one of the program's name, unless the program is there.
need() {
  ! command -v "$1" >/dev/null || return 0
  [ $# = 1 ] || shift
  apt_install "$@"
}

# need_packages PACKAGE..: installs the ones that are missing.
need_packages() {
  local package missing=()
  for package in "$@"; do
    # Any Chromium will do. Ubuntu's package is a snap.
    [ "$package" != chromium ] || ! command -v chromium >/dev/null || continue
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} = 0 ] || apt_install "${missing[@]}"
}
