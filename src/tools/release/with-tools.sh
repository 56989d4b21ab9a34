#!/bin/bash
# Runs a command with the tools of a release on PATH. Installs them into the cache first, from conda-forge, Debian and Go.
# With REGISTRY_USER and REGISTRY_PASSWORD, it also logs in to REGISTRY. Usage: with-tools.sh COMMAND [ARGUMENT...]
source "$(dirname "$0")/../shell/lib.sh"
source "$(dirname "$0")/../shell/go.sh"
packages=(actionlint=1.7.12 cosign=3.0.4 crane=0.21.6 grype=0.110.0 kustomize=5.8.1 oras=1.2.3 syft=1.44.0)
quill=github.com/anchore/quill/cmd/quill@v0.7.1
export RELEASE_CACHE=$cache/release
tools=$RELEASE_CACHE/tools
(
  acquire_lock release-tools
  need_packages readelf=binutils x86_64-linux-gnu-strip=binutils-x86-64-linux-gnu aarch64-linux-gnu-strip=binutils-aarch64-linux-gnu
  [ "$(cat "$tools/packages" 2>/dev/null)" != "${packages[*]} $quill" ] || exit 0
  step "tools of the release"
  conda_install "$tools" "${packages[@]}"
  need_go
  CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false" GOBIN=$tools/bin go install "$quill" || die "cannot compile $quill; see the errors above."
  echo "${packages[*]} $quill" >"$tools/packages"
)
export PATH=$tools/bin:$PATH SYFT_CHECK_FOR_APP_UPDATE=false GRYPE_CHECK_FOR_APP_UPDATE=false
if [ -n "${REGISTRY_PASSWORD:-}" ] && [ -n "${REGISTRY:-}" ]; then
  crane auth login "${REGISTRY%%/*}" --username "${REGISTRY_USER:-}" --password-stdin <<<"$REGISTRY_PASSWORD"
fi
exec "$@"
