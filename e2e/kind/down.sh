#!/bin/bash
# `make down`: removes what `make up` created: the kind cluster, the images, and the Docker engine if `make up` started it. With
# CONTEXT=name, it removes the ensemble, the operator and the CRDs from that cluster instead. Compiled programs are kept.
source "$(dirname "$0")/lib.sh"
if [ -n "${CONTEXT:-}" ]; then
  kubectl() { command kubectl --context "$CONTEXT" "$@"; }
  if [ -n "$(kubectl get crd coordinationclusters.zabkeeper.dev --ignore-not-found -o name)" ]; then
    # Deleting the CRDs would delete these too.
    found=$(kubectl get zabkeeper --all-namespaces -o jsonpath='{range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name}{"\n"}{end}')
    others=()
    while read -r other; do others+=("$other"); done < <(grep -vx -e 'CoordinationCluster default/example' -e '' <<<"$found")
    [ ${#others[@]} = 0 ] || die "nothing was removed, because '$CONTEXT' has resources that make up did not create:" "${others[@]}" "Delete them, and run this again."
    step "removing the ensemble from '$CONTEXT'"
    # First, because the operator must still run to remove its finalizer.
    kubectl -n default delete cc example --ignore-not-found --timeout=120s
  fi
  step "removing the operator and the CRDs from '$CONTEXT'"
  kubectl delete -k "$project/config/default" --ignore-not-found --timeout=120s
fi
! command -v docker >/dev/null || may_use_docker
if command -v docker >/dev/null && docker info >/dev/null 2>&1; then
  if [ -z "${CONTEXT:-}" ] && [ -x "$cache/bin/kind" ]; then
    step "removing the cluster '$cluster'"
    delete_cluster 2>&1 | sed 's/^/    /'
    [ -n "$(kind get clusters -q)" ] || docker network rm kind >/dev/null 2>&1 || true
  fi
  # By name: Docker does not remove an image by id while another one is built on it.
  images=$(docker images --format '{{.Repository}}:{{.Tag}}' --filter 'reference=zabkeeper*:dev' --filter 'reference=zabkeeper:previous' --filter 'reference=zabkeeper:0.[1-4]')
  # shellcheck disable=SC2086 # one image a word
  [ -z "$images" ] || { step "removing the images" && docker rmi -f $images >/dev/null; }
  "$project/e2e/kind/docker-engine.sh" stop
fi
rm -rf "$project/dist" "$project/.cache/previous" "$project"/.cache/0.[1-4]
say "kept $cache, which makes the next make up fast (make clean removes it)"
