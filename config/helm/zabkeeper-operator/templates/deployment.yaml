{{- $watched := include "zabkeeper.watchNamespaces" . | fromJsonArray -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: zabkeeper-operator
  namespace: {{ quote .Release.Namespace }}
  labels:
    app.kubernetes.io/name: zabkeeper
    app.kubernetes.io/component: operator
    {{- include "zabkeeper.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zabkeeper
        app.kubernetes.io/component: operator
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: zabkeeper-operator
      terminationGracePeriodSeconds: 30
      # Without ids: the image has a numeric user, and OpenShift assigns its own.
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: zabkeeper
                    app.kubernetes.io/component: operator
        {{- end }}
      containers:
        - name: operator
          image: {{ include "zabkeeper.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - operator
            {{- if ne .Values.logLevel "info" }}
            - --log-level={{ .Values.logLevel }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SERVER_IMAGE
              value: {{ .Values.serverImage | default (include "zabkeeper.image" .) | quote }}
            {{- with $watched }}
            - name: WATCH_NAMESPACE
              value: {{ join "," . | quote }}
            {{- end }}
            {{- with .Values.concurrentUpdates }}
            - name: CONCURRENT_UPDATES
              value: {{ . | quote }}
            {{- end }}
            {{- with .Values.restrictions }}
            - name: RESTRICTIONS
              value: {{ toJson . | quote }}
            {{- end }}
            {{- with .Values.ignoreNamespaces }}
            - name: IGNORE_NAMESPACES
              value: {{ join "," . | quote }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zabkeeper-operator
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "zabkeeper.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: operator
