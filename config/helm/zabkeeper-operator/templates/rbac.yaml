{{- $watched := include "zabkeeper.watchNamespaces" . | fromJsonArray -}}
{{- /* With watchNamespaces, each of them gets a Role and a RoleBinding instead of the ClusterRoles and their binding. */}}
{{- $rules := list }}
{{- $subjects := list }}
{{- range include "zabkeeper.base" (list $ "rbac") | fromJsonArray }}
  {{- if not (and $watched (hasPrefix "Cluster" .kind)) }}
    {{- include "zabkeeper.document" . }}
  {{- else if eq .kind "ClusterRoleBinding" }}
    {{- $subjects = .subjects }}
  {{- else }}
    {{- /* The Role includes Secrets, so the operator binds nothing itself. A Role cannot grant nodes and volumes. */}}
    {{- range .rules }}
      {{- if not (or (has "rbac.authorization.k8s.io" .apiGroups) (has "nodes" .resources) (has "persistentvolumes" .resources)) }}
        {{- $rules = append $rules . }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $watched }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: zabkeeper-operator
  namespace: {{ quote . }}
  labels:
    {{- include "zabkeeper.labels" $ | nindent 4 }}
rules:
  {{- toYaml $rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zabkeeper-operator
  namespace: {{ quote . }}
  labels:
    {{- include "zabkeeper.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: zabkeeper-operator
subjects:
  {{- toYaml $subjects | nindent 2 }}
{{- end }}
