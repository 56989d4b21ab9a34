apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: zabkeeper-system
resources:
  - rules.yaml
labels:
  - pairs:
      app.kubernetes.io/part-of: zabkeeper
