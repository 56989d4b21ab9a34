# A root, a login and the Secret shop-zookeeper for one application. See docs/guide/tenants.md.
apiVersion: zabkeeper.dev/v1alpha1
kind: CoordinationTenant
metadata: { name: shop }
spec:
  clusterRef: { name: example }
  limits: { znodes: 100000, bytes: 50Mi }
