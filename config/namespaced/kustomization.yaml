# The operator for a list of namespaces, without a ClusterRoleBinding. List them below, and apply ../managed-namespace in each.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
patches:
  - target: { kind: Deployment, name: zabkeeper-operator }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: WATCH_NAMESPACE, value: "team-a,team-b"}
  - patch: |
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: {name: zabkeeper-operator}
