# Lets the operator of ../namespaced manage one namespace: kubectl apply -n NAMESPACE -k config/managed-namespace
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - role-bindings.yaml
