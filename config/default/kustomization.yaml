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
# Kustomize does not know that admission policies have no namespace.
transformers:
  - |
    apiVersion: builtin
    kind: PatchTransformer
    metadata: {name: cluster-scoped-policies}
    target: {group: admissionregistration.k8s.io}
    patch: '[{"op": "remove", "path": "/metadata/namespace"}]'
