# Sourced by the scripts that compile Go programs for the cluster.
# shellcheck shell=bash
# shellcheck source=src/tools/shell/go.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../src/tools/shell/go.sh"

go_build() { # go_build ARGUMENT...: builds static programs
  CGO_ENABLED=0 GOGC=400 go build -trimpath -buildvcs=false -ldflags '-s -w' "$@" 2>&1 | sed '/^go: downloading/d'
}

# Without optimizations, for programs that are idle most of the time.
go_build_quickly() { go_build -gcflags 'all=-N -l -dwarf=false' "$@"; }
