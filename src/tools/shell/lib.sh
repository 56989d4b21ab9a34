# Functions and settings shared by the scripts of the release and the tests, which source it.
# It also runs on macOS, with bash 3.2 and the tools of BSD.
# shellcheck shell=bash
set -euo pipefail

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
cache=${ZABKEEPER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/zabkeeper}
# The programs in the cache have the versions that the scripts need; those of the machine may be too old.
export PATH="$cache/bin:$PATH"
export project cache

# step() shows the seconds since the first script started, also in the scripts that it calls.
export ZABKEEPER_STARTED=${ZABKEEPER_STARTED:-$(date +%s)}
step() { printf '\033[1m==> %s\033[0m \033[2m(%ds)\033[0m\n' "$*" $(($(date +%s) - ZABKEEPER_STARTED)); }
say() { printf '    %s\n' "$*"; }
die() {
  printf 'error: %s\n' "$1" >&2
  shift
  [ $# = 0 ] || printf '       %s\n' "$@" >&2
  exit 1
}

mkdir -p "$cache/bin" 2>/dev/null ||
  die "$(id -un) may not write to the cache folder $cache." "Choose another one: ZABKEEPER_CACHE=/var/tmp/zabkeeper make ..."

is_linux() { [ "$(uname -s)" = Linux ]; }

# macOS has Perl, but neither flock nor timeout. A lock belongs to the open file, so it outlasts the process that took it.
lock_file() { perl -e 'flock(STDIN, $ARGV[0] ? 6 : 2) or exit 1' -- "$@"; } # lock_file [-n] <&DESCRIPTOR
with_timeout() { # with_timeout SECONDS COMMAND...
  perl -e 'alarm shift; $pid = fork or exec @ARGV or exit 1; $SIG{ALRM} = sub { kill KILL => $pid }; wait; exit !!$?' "$@"
}

# Ensures that only one process builds a thing. A second one waits, and then finds the work done.
acquire_lock() { # acquire_lock NAME: holds the lock until this process ends
  mkdir -p "$cache/locks"
  exec 9>"$cache/locks/$1"
  lock_file -n <&9 || {
    say "waiting for another process that prepares: $1"
    lock_file <&9
  }
}

may_install() { command -v apt-get >/dev/null && [ "$(id -u)" = 0 ]; }

# need_packages COMMAND=PACKAGE...: installs the Debian packages of missing commands.
need_packages() {
  local pair programs=() missing=()
  for pair in "$@"; do
    command -v "${pair%%=*}" >/dev/null || { programs+=("${pair%%=*}") && missing+=("${pair#*=}"); }
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  is_linux || die "required programs are missing: ${programs[*]}" "Install them, for example with Homebrew."
  may_install || die "required packages are missing: ${missing[*]}" \
    "Install them and run this again. On Debian or Ubuntu:" \
    "  sudo apt-get update && sudo apt-get install -y ${missing[*]}"
  install_packages "${missing[@]}"
}

# For the toolchains of which the distributions have too old a version.
need_version() { # need_version NAME MINIMUM COMMAND...: the first number that the command prints is the version
  local name=$1 minimum=$2 found remedy
  shift 2
  remedy="Install $name $minimum or newer, put it first on PATH, and run this again."
  command -v "$1" >/dev/null || die "$name is missing." "$remedy"
  found=$("$@" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | sed -n 1p) || die "'$*' prints no version." "$remedy"
  printf '%s\n' "$minimum" "$found" | sort -CV || die "$name $found is too old." "$remedy"
}
need_c23() {
  need_packages gcc=build-essential
  need_version GCC 14 gcc -dumpversion
}
need_java() {
  need_version JDK 25 javac --version
  need_version Maven 3.10 mvn --batch-mode --version
}

# One apt-get at a time, because parts of the tests that run in parallel install packages.
apt_get() { DEBIAN_FRONTEND=noninteractive flock "$cache/apt.lock" apt-get -qq "$@"; }

install_packages() {
  say "apt-get install $*"
  # Update the package list if it is missing or older than a day.
  find /var/lib/apt/lists -maxdepth 1 -name '*Packages*' -mtime -1 2>/dev/null | grep -q . || apt_get update
  apt_get install -y --no-install-recommends "$@" >"$cache/apt.log" 2>&1 || {
    apt_get update # an outdated list may name versions that the mirror no longer has
    apt_get install -y --no-install-recommends "$@" >"$cache/apt.log" 2>&1
  } || {
    tail -5 "$cache/apt.log" >&2
    die "apt-get could not install: $*" "Full log: $cache/apt.log"
  }
}

# Installing some packages would start a service, or needs root. This does neither.
extract_program() { # extract_program PROGRAM PACKAGE...: puts a program into the cache, from the first Debian package that has it
  local program=$1 package work
  shift
  [ ! -x "$cache/bin/$program" ] || return 0
  command -v apt-get >/dev/null || die "$program is missing." "Install it and run this again."
  work=$(mktemp -d)
  [ -n "$(apt-cache policy "$@")" ] || ! may_install || apt_get update
  for package in "$@"; do
    apt-cache show "$package" >/dev/null 2>&1 || continue
    # Downloads usually fail because the package list is outdated.
    (cd "$work" && { apt_get download "$package" || { may_install && apt_get update && apt_get download "$package"; }; }) 2>"$cache/apt.log" ||
      die "cannot download the Debian package $package." "$(tail -3 "$cache/apt.log")" "If the package list is old, run: sudo apt-get update"
    dpkg-deb --fsys-tarfile "$work/$package"_*.deb | tar -C "$work" -x "./usr/bin/$program" 2>/dev/null && break
  done
  [ -x "$work/usr/bin/$program" ] || die "apt knows no package with $program (tried: $*)." "Run: sudo apt-get update, or install $program."
  mv "$work/usr/bin/$program" "$cache/bin/"
  rm -r "$work"
}

python_environment() { # python_environment FOLDER PIP_ARGUMENT...: creates a virtual environment with packages from PyPI
  local folder=$1
  shift
  need_version Python "$(cat "$project/.python-version")" python3 --version
  rm -rf "$folder"
  python3 -c 'import ensurepip' 2>/dev/null || {
    may_install || die "Python 3 with venv is missing." "Install it and run this again. On Debian or Ubuntu: sudo apt-get install python3-venv"
    install_packages python3-venv
  }
  python3 -m venv "$folder"
  "$folder/bin/pip" install -q --disable-pip-version-check "$@"
}

conda_install() { # conda_install FOLDER PACKAGE=VERSION...: installs programs of conda-forge into FOLDER/bin
  local prefix=$1
  shift
  command -v micromamba >/dev/null || die "micromamba is missing; it installs $*." "Install micromamba and run this again."
  rm -rf "$prefix"
  micromamba create --yes --prefix "$prefix" --channel conda-forge "$@" >"$cache/micromamba.log" 2>&1 ||
    die "micromamba could not install $*." "$(tail -3 "$cache/micromamba.log")"
}

# A hash of the content of files, to rebuild something only if they have changed.
content_hash() {
  cat "$@" | if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c1-12
}
