#!/bin/bash
# Creates the kind cluster with one control plane and three workers, or checks that the cluster of CONTEXT answers.
# Usage: [CONTEXT=name] [KUBERNETES=newest] [IP_FAMILY=ipv4|ipv6|dual] cluster.sh
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/go.sh"
here=$project/e2e/kind
# Older versions of kind cannot load images into nodes with containerd 2.
kind_min=0.27.0
# cluster.yaml names feature gates that older versions do not have.
kubernetes_min=v1.32.0

use_existing() {
  need_kubectl
  kubectl config get-contexts "$CONTEXT" >/dev/null 2>&1 ||
    die "the kubeconfig has no context '$CONTEXT'." "Available contexts: $(kubectl config get-contexts -o name | tr '\n' ' ')"
  kubectl --context "$CONTEXT" get --raw /readyz --request-timeout=15s >/dev/null ||
    die "the cluster of context '$CONTEXT' does not answer." "Try: kubectl --context $CONTEXT get nodes"
}

# For an existing cluster, the machine's own kubectl is used. It is compiled only if there is none.
need_kubectl() {
  command -v kubectl >/dev/null && return
  compile kubectl k8s.io/kubernetes/cmd/kubectl
}

compile() { # compile PROGRAM PACKAGE: compiles a program of the node's Go module into the cache
  step "compiling $1"
  need_go
  (cd "$here/node" && go_build_quickly -o "$cache/bin/$1" "$2")
}

healthy() { # healthy SECONDS: whether all four nodes become Ready within that time
  [ "$(kubectl --context "$context" get nodes --request-timeout=5s -o name 2>/dev/null | grep -c .)" = 4 ] &&
    kubectl --context "$context" wait --for=condition=Ready nodes --all --timeout="$1s" >/dev/null 2>&1
}

# Usually answers within two seconds; the timeout is for networks that drop packets silently.
published_image_reachable() { with_timeout 10 docker manifest inspect "$1" >/dev/null 2>&1; }

at_least() { printf '%s\n%s\n' "$1" "$2" | sort -CV; } # at_least MINIMUM VERSION

need_kind() { # puts kind into the cache: the machine's own if it is recent enough, or a compiled one
  local own
  [ ! -x "$cache/bin/kind" ] || return 0
  if own=$(command -v kind) && at_least "$kind_min" "$("$own" version -q)"; then
    ln -sf "$own" "$cache/bin/kind"
    return
  fi
  command -v go >/dev/null || [ -x /usr/local/go/bin/go ] || may_install ||
    die "kind $kind_min or newer is missing." "Install it, or Go to compile it, and run this again."
  compile kind sigs.k8s.io/kind
}

# The node image that kind was released with, or else the newest one that the Docker engine has. Prints nothing if none is recent enough.
present_node_image() { # present_node_image DEFAULT
  local tag
  docker image inspect "$1" >/dev/null 2>&1 && echo "$1" && return
  tag=$(docker images --format '{{.Tag}}' kindest/node | { grep -E '^v[0-9]' || true; } | sort -V | tail -1)
  ! at_least "$kubernetes_min" "$tag" || echo "kindest/node:$tag"
}

# conda-forge's Kubernetes is a few versions behind, but needs no compiling.
node_programs() {
  case ${KUBERNETES:-} in
    newest) echo newest ;;
    '') if command -v micromamba >/dev/null && [ "$(uname -m)" = x86_64 ]; then echo packaged; else echo newest; fi ;;
    *) die "KUBERNETES=$KUBERNETES is not known." "Set KUBERNETES=newest, or leave it out." ;;
  esac
}

get_node_image() { # sets node_image, and puts kind and kubectl into the cache
  local programs built published
  programs=$(node_programs)
  built=zabkeeper-node:$programs-$(cd "$here/node" && find . -type f | sort | xargs cat | content_hash -)
  need_kind
  # kind has no command that prints its default image.
  published=$(LC_ALL=C grep -aoE 'kindest/node:v[0-9.]+@sha256:[0-9a-f]{64}' "$cache/bin/kind" | sed -n 1p)
  node_image=
  [ -n "${KUBERNETES:-}" ] || node_image=$(present_node_image "$published")
  if [ -z "$node_image" ] && docker image inspect "$built" >/dev/null 2>&1; then
    node_image=$built
  elif [ -z "$node_image" ] && published_image_reachable "$published"; then
    node_image=$published
    step "pulling $published"
    docker pull "$published"
  elif [ -z "$node_image" ]; then
    node_image=$built
    build_node_image "$built" "$programs" "$published"
  fi
  say "node image: $node_image"
  take_kubectl "$node_image"
}

build_node_image() { # build_node_image TAG PROGRAMS PUBLISHED
  is_linux || die "cannot pull the node image $3." "Check the network of the Docker engine, and run this again."
  [ "$(id -u)" = 0 ] || die "the Docker engine has no node image, $3 cannot be pulled, and building one requires root." \
    "Load an image kindest/node of $kubernetes_min or newer into Docker, or run this again as root."
  step "building a node image, because $3 cannot be pulled"
  "$here"/node/build-image.sh "$1" "$2"
  # Remove the images built from earlier versions of node/.
  docker images --format '{{.Repository}}:{{.Tag}}' "zabkeeper-node:$2-*" | { grep -vx "$1" || true; } |
    xargs -r docker rmi >/dev/null 2>&1 || true
}

take_kubectl() { # take_kubectl IMAGE: copies kubectl, in the version of the cluster, from a node image
  local container
  is_linux || { need_kubectl && return; }
  container=$(docker create "$1")
  rm -f "$cache/bin/kubectl"
  docker cp -q "$container:/usr/bin/kubectl" "$cache/bin/kubectl" 2>/dev/null || docker cp "$container:/usr/bin/kubectl" "$cache/bin/kubectl"
  docker rm "$container" >/dev/null
}

# Four nodes on one machine need more file watchers than the usual limit of 128.
raise_inotify_limit() {
  local file=/proc/sys/fs/inotify/max_user_instances
  is_linux || {
    # The limit is that of the Docker engine's virtual machine.
    docker run --rm --privileged --entrypoint sh "$node_image" -c "[ \$(cat $file) -ge 512 ] || echo 512 >$file" || true
    return
  }
  [ "$(cat "$file")" -ge 512 ] || echo 512 2>/dev/null >"$file" || say "if pods fail with 'too many open files', run: sudo sysctl fs.inotify.max_user_instances=512"
}

configuration() {
  local etcd edits=(-e "s/ipFamily: .*/ipFamily: ${IP_FAMILY:-ipv4}/")
  # The kernel of a Mac's Docker engine may lack modules for nftables, and iptables is the default of kind.
  # An image of node/ has only nftables.
  is_linux || [[ $node_image = zabkeeper-node:* ]] || edits+=(-e 's/kubeProxyMode: .*/kubeProxyMode: iptables/')
  # An image of node/ has another etcd than kubeadm expects, which chooses the flags by this tag.
  etcd=$(docker image inspect -f '{{json .Config}}' "$node_image" | sed -n 's/.*"etcd":"\([^"]*\)".*/\1/p')
  [ -z "$etcd" ] || edits+=(-e "s/etcd: { local: {/& imageTag: $etcd,/")
  sed "${edits[@]}" "$here/cluster.yaml"
}

# kubeadm exempts the names of the cluster from the cache of CoreDNS. AKS and NodeLocal DNSCache keep them for 30 s.
cache_cluster_names() {
  local kubectl=(kubectl --context "$context" -n kube-system)
  "${kubectl[@]}" get configmap coredns -o json | sed -E 's/ *disable (success|denial) [a-z.]+\\n//g' |
    "${kubectl[@]}" replace -f - >/dev/null
  "${kubectl[@]}" delete pods -l k8s-app=kube-dns --wait=false >/dev/null
}

if [ -n "${CONTEXT:-}" ]; then
  use_existing
  exit 0
fi
context=kind-$cluster
"$here/docker-engine.sh"
acquire_lock cluster
nodes=$(docker ps -aq --filter "label=io.x-k8s.kind.cluster=$cluster")
if [ -n "$nodes" ]; then
  need_kind
  [ -x "$cache/bin/kubectl" ] || take_kubectl "$(docker inspect -f '{{.Image}}' "${nodes%%$'\n'*}")"
  kubectl config get-contexts "$context" >/dev/null 2>&1 || kind export kubeconfig --name "$cluster" >/dev/null 2>&1 || true
  stopped=$(docker ps -aq --filter "label=io.x-k8s.kind.cluster=$cluster" --filter status=exited)
  if [ -n "$stopped" ]; then
    step "restarting the nodes of the cluster '$cluster'"
    # shellcheck disable=SC2086 # one container id a word
    docker start $stopped >/dev/null
  fi
  # An engine that has just started restarts the nodes by itself, so running ones may be booting too.
  for _ in $(seq 60); do kubectl --context "$context" get --raw /readyz --request-timeout=2s >/dev/null 2>&1 && break; sleep 1; done
  healthy 90 && exit 0
  step "recreating the cluster '$cluster', because not all of its nodes are ready"
  delete_cluster
fi
get_node_image
raise_inotify_limit
step "cluster '$cluster': one control plane, three workers"
configuration | kind create cluster --name "$cluster" --image "$node_image" --config - --wait 180s 2>&1 |
  tee "$cache/kind.log" | { grep --line-buffered '✓' || true; } || {
  grep -v '✓' "$cache/kind.log" >&2
  die "kind could not create the cluster." "Its output is above and in $cache/kind.log. Fix the cause and run this again."
}
# Without a request, kube-proxy gets next to no CPU on a busy node, and Services send clients to pods that have ended.
kubectl --context "$context" -n kube-system set resources daemonset kube-proxy --requests=cpu=250m >/dev/null
cache_cluster_names
healthy 120 || die "the nodes of the cluster did not become Ready." "See: kubectl --context $context describe nodes"
