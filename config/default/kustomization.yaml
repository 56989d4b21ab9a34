apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: zabkeeper-system
resources:
  - namespace.yaml
  - ../../crds
  - ../user-roles
  - ../admission
  - ../rbac
  - ../manager
labels:
  - pairs:
      app.kubernetes.io/part-of: zabkeeper
