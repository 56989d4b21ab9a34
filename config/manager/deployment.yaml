apiVersion: apps/v1
kind: Deployment
metadata:
  name: zabkeeper-operator
  namespace: zabkeeper-system
  labels:
    app.kubernetes.io/name: zabkeeper
    app.kubernetes.io/component: operator
spec:
  # One replica leads; the other one takes over within seconds.
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zabkeeper
        app.kubernetes.io/component: operator
    spec:
      serviceAccountName: zabkeeper-operator
      terminationGracePeriodSeconds: 30
      # Without ids: the image has a numeric user, and OpenShift assigns its own.
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: zabkeeper
                    app.kubernetes.io/component: operator
      containers:
        - name: operator
          image: zabkeeper:dev
          imagePullPolicy: IfNotPresent
          args: [operator]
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
              value: zabkeeper:dev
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
            requests:
              cpu: 50m
              memory: 128Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
