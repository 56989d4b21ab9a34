#!/bin/bash
# Puts Helm 4 as helm, Helm 3 as helm3 and the CRDs of the Prometheus operator into the cache, for the tests of the chart. It needs micromamba.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/go.sh"
programs=(helm=4.2.0 helm3=3.19.0)
prometheus_operator=github.com/prometheus-operator/prometheus-operator@v0.96.0
acquire_lock helm
recipe=$(content_hash "$project/e2e/kind/helm.sh")
[ "$(cat "$cache/helm.recipe" 2>/dev/null)" = "$recipe" ] && [ -x "$cache/bin/helm" ] && exit 0
need_go

step "helm"
for program in "${programs[@]}"; do
  name=${program%=*}
  conda_install "$cache/$name" "kubernetes-helm=${program#*=}"
  ln -sf "$cache/$name/bin/helm" "$cache/bin/$name"
done

# The Go module of the Prometheus operator also contains its CRDs.
sources=$(cd / && go mod download -json "$prometheus_operator" | sed -n 's/^\t"Dir": "\(.*\)",$/\1/p')
rm -rf "$cache/prometheus-crds"
mkdir -p "$cache/prometheus-crds"
cp "$sources"/example/prometheus-operator-crd/monitoring.coreos.com_{podmonitors,prometheusrules}.yaml "$cache/prometheus-crds/" ||
  die "cannot download the CRDs of $prometheus_operator."
echo "$recipe" >"$cache/helm.recipe"
