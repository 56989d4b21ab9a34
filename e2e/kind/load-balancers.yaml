# MetalLB in layer 2 mode, and Traefik as the GatewayClass "example". load-balancers.sh fills in the addresses.
apiVersion: v1
kind: Namespace
metadata: { name: load-balancers }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: load-balancers }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin }
subjects: [{ kind: ServiceAccount, name: default, namespace: load-balancers }]
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: nodes, namespace: load-balancers }
spec: { addresses: [ADDRESSES] }
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: { name: nodes, namespace: load-balancers }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: controller, namespace: load-balancers }
spec:
  selector: { matchLabels: { app: controller } }
  template:
    metadata: { labels: { app: controller } }
    spec:
      containers:
        - name: controller
          image: zabkeeper-e2e-load-balancers:dev
          command: [controller, --namespace=load-balancers, --webhook-mode=disabled, --port=0]
          env: [{ name: METALLB_POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 50m } }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: speaker, namespace: load-balancers }
spec:
  selector: { matchLabels: { app: speaker } }
  template:
    metadata: { labels: { app: speaker } }
    spec:
      hostNetwork: true
      containers:
        - name: speaker
          image: zabkeeper-e2e-load-balancers:dev
          command: [speaker, --namespace=load-balancers, --port=0]
          env:
            - { name: METALLB_POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: METALLB_NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          resources: { requests: { cpu: 50m } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: example }
spec: { controllerName: traefik.io/gateway-controller }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: gateway, namespace: load-balancers }
spec:
  selector: { matchLabels: { app: gateway } }
  template:
    metadata: { labels: { app: gateway } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: traefik
          image: zabkeeper-e2e-load-balancers:dev
          command:
            - traefik
            - --providers.kubernetesgateway
            - --entrypoints.tls.address=:443
            - --global.checknewversion=false
          readinessProbe: { tcpSocket: { port: 443 }, periodSeconds: 2 }
          resources: { requests: { cpu: 50m } }
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
  namespace: load-balancers
  annotations: { external-dns.alpha.kubernetes.io/hostname: zk.example.com }
spec:
  type: LoadBalancer
  selector: { app: gateway }
  ports: [{ port: 443 }]
