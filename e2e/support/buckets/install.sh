#!/bin/bash
# Installs a server for each kind of bucket into the cache: versitygw, Azurite and fake-gcs-server.
source "$(dirname "$0")/../../kind/lib.sh"
source "$project/e2e/kind/go.sh"
azurite=azurite@3.38.0
fake_gcs=github.com/fsouza/fake-gcs-server@v1.56.1
folder=$cache/buckets
acquire_lock buckets
recipe=$(content_hash "$0" "$project/e2e/kind/s3/go.sum")
[ "$(cat "$folder/recipe" 2>/dev/null)" != "$recipe" ] || exit 0
step "versitygw, Azurite and fake-gcs-server"
need_go
mkdir -p "$folder"
npm install --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel=error "$azurite"
cd "$project/e2e/kind/s3"
go_build_quickly -o "$folder/" github.com/versity/versitygw/cmd/versitygw
cd "$(cd / && go mod download "$fake_gcs" && go env GOMODCACHE)/$fake_gcs"
go_build_quickly -o "$folder/" .
echo "$recipe" >"$folder/recipe"
