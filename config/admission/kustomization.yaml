apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - operator-writes.yaml
  - managed-namespaces.yaml
  - foreground-deletion.yaml
  - retired-source.yaml
