{{- if .Values.monitoring.enabled }}
  {{- range include "zabkeeper.base" (list $ "prometheus") | fromJsonArray }}
    {{- include "zabkeeper.document" . }}
  {{- end }}
  {{- if .Values.monitoring.formerAlerts }}
    {{- range include "zabkeeper.base" (list $ "former-alerts") | fromJsonArray }}
      {{- include "zabkeeper.document" . }}
    {{- end }}
  {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: zabkeeper-dashboards
  namespace: {{ .Release.Namespace }}
  labels:
    grafana_dashboard: "1"
    {{- include "zabkeeper.labels" . | nindent 4 }}
data:
  {{- (.Files.Glob "files/*.json").AsConfig | nindent 2 }}
{{- end }}
