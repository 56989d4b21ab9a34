#!/bin/bash
# Installs or removes MetalLB and the gateway Traefik in the running cluster. Usage: load-balancers.sh on|off
# The load balancers get addresses of the Docker network of the nodes, so this machine and other containers there can reach them.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/go.sh"
metallb=v0.16.2
gateway_api=v1.7.1
traefik=3.7.1
image=zabkeeper-e2e-load-balancers:dev
files=$cache/load-balancers
kubectl() { command kubectl --context "kind-$cluster" "$@"; }
on_nodes() { for node in $(kind get nodes --name "$cluster"); do docker exec "$node" "$@"; done; }
module_directory() { go mod download "$1" && echo "$(go env GOMODCACHE)/$1"; }

fetch_programs() {
  local versions="$metallb $gateway_api $traefik"
  [ "$(cat "$files/versions" 2>/dev/null)" != "$versions" ] || return 0
  need_go
  step "compiling MetalLB"
  rm -rf "$files"
  conda_install "$files/traefik" "traefik=$traefik"
  CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false" GOBIN=$files/bin go install -ldflags "-s -w" go.universe.tf/metallb/{controller,speaker}@$metallb
  cp "$files/traefik/bin/traefik" "$files/bin"
  install -D -m 644 -t "$files/crds" \
    "$(module_directory "go.universe.tf/metallb@$metallb")"/config/crd/bases/*.yaml \
    "$(module_directory "sigs.k8s.io/gateway-api@$gateway_api")"/config/crd/standard/*.yaml
  echo "$versions" >"$files/versions"
}

start() {
  local subnet
  "$project/e2e/kind/build-client-image.sh"
  acquire_lock load-balancers
  fetch_programs
  need_packages /usr/sbin/dnsmasq=dnsmasq-base
  printf 'FROM zabkeeper-e2e-client:dev\nCOPY controller speaker traefik /usr/bin/\nUSER 0\n' >"$files/bin/Dockerfile"
  docker build -q -t "$image" "$files/bin" >/dev/null
  "$project/e2e/kind/load-images.sh" "$image"
  subnet=$(docker network inspect kind -f '{{range .IPAM.Config}}{{println .Subnet}}{{end}}' | grep -v :)
  # Machines beside the nodes have no route back to a pod. The published node image masquerades already; the built one does not.
  on_nodes nft "add table outside; add chain outside egress { type nat hook postrouting priority srcnat; };
    add rule outside egress ip saddr 10.244.0.0/16 ip daddr $subnet masquerade"
  kubectl apply --server-side -f "$files/crds"
  kubectl wait crd --all --for=condition=Established
  # Docker assigns the addresses of containers from the lowest.
  sed "s|ADDRESSES|${subnet%.*}.192/27|" "$project/e2e/kind/load-balancers.yaml" | kubectl apply -f -
  kubectl -n load-balancers rollout status deployment,daemonset --timeout=5m
}

stop() {
  on_nodes nft 'add table outside; delete table outside'
  kubectl delete --ignore-not-found namespace/load-balancers clusterrolebinding/load-balancers
  kubectl delete --ignore-not-found -f "$files/crds"
}

case ${1:-} in
  on) start ;;
  off) stop ;;
  *) die "usage: $0 on|off" ;;
esac
