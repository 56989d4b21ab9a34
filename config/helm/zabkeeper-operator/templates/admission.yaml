{{- $watched := include "zabkeeper.watchNamespaces" . | fromJsonArray -}}
{{- /* `helm upgrade --reuse-values` ignores the defaults of this chart, and the chart of 0.1 had no such value. */}}
{{- $isEnabled := dig "enabled" true (.Values.admissionPolicy | default dict) }}
{{- if not (or $isEnabled $watched) }}
  {{- fail "Without the admission policy, the operator could enter any namespace. Enable it, or set watchNamespaces." }}
{{- end }}
{{- if $isEnabled }}
  {{- range include "zabkeeper.base" (list $ "admission") | fromJsonArray }}
    {{- if not $watched }}
      {{- include "zabkeeper.document" . }}
    {{- else if has .metadata.name (list "zabkeeper-operator" "zabkeeper-foreground-deletion" "zabkeeper-retired-source") }}
      {{- /* Several releases with watchNamespaces can share a cluster, so each has policies of its own, for its own operator. */}}
      {{- $name := printf "%s-%s" .metadata.name $.Release.Namespace }}
      {{- $_ := set .metadata "name" $name }}
      {{- if .spec.policyName }}
        {{- $_ := set .spec "policyName" $name }}
      {{- end }}
      {{- range .spec.matchConditions }}
        {{- $_ := set . "expression" (replace "serviceaccount:[^:]+:" (printf "serviceaccount:%s:" $.Release.Namespace) .expression) }}
      {{- end }}
      {{- include "zabkeeper.document" . }}
    {{- end }}
  {{- end }}
{{- end }}
