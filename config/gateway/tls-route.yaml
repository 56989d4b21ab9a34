# An ensemble behind a gateway that routes by SNI. TLS ends in the members, so they see the certificates of the clients.
# Set the class of your gateway and the host name, and create the Secret example-client-ca.
apiVersion: zabkeeper.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: example
spec:
  clientAuthentication:
    caSecret:
      name: example-client-ca
  listeners:
    - name: gateway
      port: 2281
      tls: Required
      authentication: [x509]
      advertisedHost: zk.example.com
      advertisedPort: 443
  config:
    # All clients have the address of the gateway.
    maxClientCnxns: 1000
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: example
spec:
  gatewayClassName: example
  listeners:
    - name: tls
      protocol: TLS
      port: 443
      tls:
        mode: Passthrough
---
# Before Gateway API 1.5, the version is v1alpha2.
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata:
  name: example
spec:
  parentRefs:
    - name: example
  hostnames: [zk.example.com]
  rules:
    - backendRefs:
        - name: example-client
          port: 2281
