image:
  repository: zabkeeper
  # Defaults to the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
# Secrets for pulling the image, in the namespace of the release: [{name: registry}].
imagePullSecrets: []
# Image of the members if their spec.image is not set. Defaults to the operator's image.
serverImage: ""

# One replica leads; the other one takes over within seconds.
replicas: 2
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 512Mi

# The only namespaces to watch; the operator then has Roles in these, and no ClusterRole. Defaults to all namespaces.
watchNamespaces: []

# The former name of watchNamespaces, for one namespace.
watchNamespace: ""
# Namespaces to ignore, for example because another operator manages them.
ignoreNamespaces: []
# debug, info, warn or error.
logLevel: info

# What manifests may name, as lists of patterns: {images: ["registry.example/*"], serviceAccounts: []}. The guide "Restrict the operator
# and its users" has all keys.
restrictions: {}

# How many ensembles a new operator updates at a time. Default: 5.
concurrentUpdates: null

admissionPolicy:
  # Limits the operator's writes to its own objects. Can be disabled only with watchNamespaces.
  enabled: true

podAnnotations: {}
nodeSelector: {}
tolerations: []
# Defaults to a preference for different nodes.
affinity: {}
priorityClassName: ""

crds:
  # The CRDs, and permissions for them in the roles `view`, `edit` and `admin` of Kubernetes. They are templates instead of files in crds/,
  # so that `helm upgrade` updates them. `helm uninstall` keeps them, because deleting a CRD deletes all its resources.
  install: true

monitoring:
  # PodMonitors, alerts and the dashboard. Requires the CRDs of the Prometheus operator.
  enabled: false
  # Adds the alerts that were renamed under their former names too. Each of them then fires twice.
  formerAlerts: false

networkPolicy:
  # Allows only probes and metrics as incoming traffic of the operator's pods.
  enabled: false
