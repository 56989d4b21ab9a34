#!/bin/bash
# Compiles etcd and the programs of the benchmark into a cache outside the repository. go/go.mod has the version of etcd;
# Debian 12 and conda-forge have only 3.4. Takes a second if nothing has changed.
# Usage: [ZABKEEPER_CACHE=folder] install.sh
source "$(dirname "$0")/../kind/lib.sh"
source "$project/src/tools/shell/go.sh"
cd "$project/e2e/bench/go" || exit
acquire_lock bench

need_go
# The flags of etcd's own releases.
export CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false"
go build -o "$cache/bench/etcd" go.etcd.io/etcd/server/v3
# Here and not in `make check`, which must not need etcd.
go vet ./...
go build -o "$cache/bench/" ./floor ./load ./loopback ./steady
need_c23
for program in slow-hop slow-syncs; do gcc -std=gnu23 -O2 -Wall -Wextra -Werror -pthread -o "$cache/bench/$program" "../zones/$program.c"; done
echo "bench: ready in $cache/bench"
