#!/bin/bash
# Puts the controllers and the CRDs of cert-manager into the cache, and prints the directory that has both.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/go.sh"
here=$project/e2e/kind/cert-manager
out=$cache/cert-manager
acquire_lock cert-manager >&2
recipe=$(content_hash "$here.sh" "$here/main.go" "$here/go.sum")
if [ "$(cat "$out/recipe" 2>/dev/null)" != "$recipe" ]; then
  need_go
  step "compiling cert-manager"
  cd "$here" || exit
  CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false" go build -ldflags "-s -w" -o "$out/controller" . ||
    die "cannot compile cert-manager; see the errors above."
  install -D -m 644 -t "$out/crds" "$(go list -m -f '{{.Dir}}' github.com/cert-manager/cert-manager)"/deploy/crds/*.yaml
  echo "$recipe" >"$out/recipe"
fi >&2
echo "$out"
