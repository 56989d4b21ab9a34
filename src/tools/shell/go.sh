# Sourced after lib.sh by the scripts that compile Go programs.
# shellcheck shell=bash

need_go() { # finds or installs Go; downloads the version of the project's go.mod files if the one of the machine is too old
  local wanted=1.27.5 have files
  [ ! -x /usr/local/go/bin/go ] || PATH=$PATH:/usr/local/go/bin
  need_packages go=golang-go
  # Since 1.21, Go downloads the toolchain that go.mod requires by itself.
  export GOTOOLCHAIN=auto
  have=$(cd / && go env GOVERSION)
  if ! printf '1.21\n%s\n' "${have#go}" | sort -CV; then
    say "$have is too old: downloading go$wanted from the Go module proxy"
    files=$(go env GOMODCACHE)/golang.org/toolchain@v0.0.1-go$wanted.$(go env GOOS)-$(go env GOARCH)
    [ -d "$files" ] || (cd / && go mod download "golang.org/toolchain@v0.0.1-go$wanted.$(go env GOOS)-$(go env GOARCH)") ||
      die "cannot download Go $wanted." "Install Go 1.21 or newer (https://go.dev/dl) and run this again."
    # Files of a module are not executable, but a toolchain has programs.
    chmod -R u+w,+x "$files/bin" "$files/pkg/tool"
    PATH=$files/bin:$PATH
    # The downloaded version is the required one. (Only Go 1.21 and later know this setting.)
    export GOTOOLCHAIN=local
  fi
}
