apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-account.yaml
  - cluster-role.yaml
  - lease-role.yaml
  - key-role.yaml
  - secrets-role.yaml
