#!/bin/bash
# Starts or stops the enforcement of NetworkPolicies on the workers of the running cluster. Usage: network-policy.sh build|on|off
# It is off by default: each change of a pod rewrites the firewall of every node, which would distort the suites that measure times.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/go.sh"
here=$project/e2e/kind/network-policy
files=$cache/network-policy
target=/opt/network-policy

build() {
  local recipe
  acquire_lock network-policy
  recipe=$(content_hash "$0" "$here"/*)
  [ "$(cat "$files/recipe" 2>/dev/null)" != "$recipe" ] || return 0
  need_go
  need_packages ipset=ipset
  step "compiling the policy controller of kube-router"
  mkdir -p "$files/lib"
  (cd "$here" && CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false" go build -ldflags "-s -w" -o "$files/controller" .)
  # The nodes have no ipset, and may have another C library than this machine.
  ldd "$(command -v ipset)" | grep -oE '/[^ ]+' | xargs cp -L -t "$files/lib" "$(command -v ipset)"
  printf '#!/bin/sh\ncd %s/lib && exec ./ld-* --library-path . ./ipset "$@"\n' "$target" >"$files/ipset"
  chmod +x "$files/ipset"
  echo "$recipe" >"$files/recipe"
}

start() { # start NODE
  docker exec "$1" systemctl -q is-active network-policy && return
  docker cp "$files/." "$1:$target" >/dev/null
  kind get kubeconfig --internal --name "$cluster" | docker exec -i "$1" sh -ec "
    cat >$target/kubeconfig
    # Without this, traffic between the pods of one node bypasses the firewall.
    sysctl -qw net.bridge.bridge-nf-call-iptables=1
    systemd-run -q --collect --unit network-policy -E KUBECONFIG=$target/kubeconfig -E PATH=$target:\$PATH $target/controller"
}

stop() { # stop NODE
  docker exec "$1" sh -ec '
    ! systemctl -q is-active network-policy || systemctl stop network-policy
    iptables-save -t filter | grep -vE "KUBE-(ROUTER|POD-FW|NWPLCY)" | iptables-restore'
}

workers() { kind get nodes --name "$cluster" | grep worker; }

case ${1:-} in
  build) build ;;
  on)
    build
    for node in $(workers); do start "$node"; done
    ;;
  off) for node in $(workers); do stop "$node"; done ;;
  *) die "usage: $0 build|on|off" ;;
esac
