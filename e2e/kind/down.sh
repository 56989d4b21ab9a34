#!/bin/bash
# `make down`: removes what `make up` created: the kind cluster, the images, and the Docker engine if `make up` started it. With
# CONTEXT=name, it removes the ensembles, the operator and the CRDs from that cluster instead. Compiled programs are kept.
source "$(dirname "$0")/lib.sh"
if [ -n "${CONTEXT:-}" ]; then
  kubectl() { command kubectl --context "$CONTEXT" "$@"; }
  step "removing the ensemble, the operator and the CRDs from '$CONTEXT'"
  # Ensembles first: the operator must still run to remove their finalizers.
  kubectl delete cc --all --all-namespaces --ignore-not-found --timeout=120s 2>/dev/null || ! kubectl get crd coordinationclusters.zabkeeper.dev >/dev/null 2>&1
  kubectl delete -k "$project/config/default" --ignore-not-found --timeout=120s
fi
! command -v docker >/dev/null || may_use_docker
if command -v docker >/dev/null && docker info >/dev/null 2>&1; then
  if [ -z "${CONTEXT:-}" ] && [ -x "$cache/bin/kind" ]; then
    step "removing the cluster '$cluster'"
    kind delete cluster --name "$cluster" 2>&1 | sed 's/^/    /'
    [ -n "$(kind get clusters -q)" ] || docker network rm kind >/dev/null 2>&1 || true
  fi
  # By name: Docker does not remove an image by id while another one is built on it.
  images=$(docker images --format '{{.Repository}}:{{.Tag}}' --filter 'reference=zabkeeper*:dev' --filter 'reference=zabkeeper:previous' --filter 'reference=zabkeeper:0.[123]')
  # shellcheck disable=SC2086 # one image a word
  [ -z "$images" ] || { step "removing the images" && docker rmi -f $images >/dev/null; }
  "$project/e2e/kind/docker-engine.sh" stop
fi
rm -rf "$project/dist" "$project/.cache/previous" "$project"/.cache/0.[123]
say "kept $cache, which makes the next make up fast (make clean removes it)"
