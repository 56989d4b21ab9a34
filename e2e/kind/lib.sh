# Sourced by the scripts of this folder: the general functions, and those about Docker and the cluster.
# shellcheck shell=bash
# shellcheck source=src/tools/shell/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../src/tools/shell/lib.sh"

export cluster=${CLUSTER:-zabkeeper}
# Debian's package docker.io has no buildx. The legacy builder is sufficient for these images.
docker buildx version >/dev/null 2>&1 || export DOCKER_BUILDKIT=0

# Ends the script if a Docker engine is running that this user may not use.
may_use_docker() {
  local output
  output=$(docker info 2>&1) || [[ $output != *[Pp]'ermission denied'* ]] ||
    die "$(id -un) may not use the Docker engine." \
      "Run this as root, or run: sudo usermod -aG docker $(id -un), log in again, and repeat."
}

# With cgroups v1, runc freezes a pod for a moment while it starts it. A node that is killed just then cannot end until the pod is thawed.
delete_cluster() {
  local node
  kind delete cluster --name "$cluster" && return
  for node in $(docker ps -q --no-trunc --filter "label=io.x-k8s.kind.cluster=$cluster"); do
    find /sys/fs/cgroup/freezer -path "*$node*" -name freezer.state -exec sh -c 'echo THAWED >"$1"' sh {} \; 2>/dev/null || true
  done
  kind delete cluster --name "$cluster"
}
