# Generated from crds by `make generate`; do not edit.
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: coordinationclusters.zabkeeper.dev
    labels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: crds
  spec:
    group: zabkeeper.dev
    scope: Namespaced
    names:
      kind: CoordinationCluster
      listKind: CoordinationClusterList
      plural: coordinationclusters
      singular: coordinationcluster
      shortNames:
        - cc
      categories:
        - zabkeeper
    versions:
      - name: v1alpha1
        served: true
        storage: true
        subresources:
          status: {}
          scale:
            specReplicasPath: .spec.replicas
            statusReplicasPath: .status.replicas
            labelSelectorPath: .status.selector
        additionalPrinterColumns:
          - name: Ready
            type: string
            jsonPath: .status.readiness
            description: Voters that serve clients, of those that the manifest asks for
          - name: Leader
            type: string
            jsonPath: .status.leader
          - name: Phase
            type: string
            jsonPath: .status.phase
          - name: Age
            type: date
            jsonPath: .metadata.creationTimestamp
          - name: Observers
            type: string
            jsonPath: .status.observerReadiness
            priority: 1
          - name: Version
            type: string
            jsonPath: .status.version
            priority: 1
          - name: Updated
            type: integer
            jsonPath: .status.updatedReplicas
            priority: 1
          - name: Message
            type: string
            jsonPath: .status.message
        schema:
          openAPIV3Schema:
            type: object
            description: An ensemble of coordination servers that speak the ZooKeeper protocols.
            required:
              - spec
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                type: object
                properties:
                  replicas:
                    default: 3
                    description: "The number of voters: 1, 3, 5, 7 or 9. Default: 3."
                    x-kubernetes-validations:
                      - rule: self % 2 == 1
                        message: "replicas must be odd (1, 3, 5, 7 or 9): an even number of voters survives no more failures than one voter fewer"
                      - rule: self <= 9
                        message: "replicas must be 9 or fewer: every write waits for a majority of the voters"
                    type: integer
                  observers:
                    default:
                      replicas: 0
                    description: Members that serve clients and do not vote. They add capacity for reads without making writes slower.
                    type: object
                    properties:
                      replicas:
                        default: 0
                        description: "The number of observers, 0 to 16. Default: 0."
                        x-kubernetes-validations:
                          - rule: self >= 0 && self <= 16
                            message: "observers.replicas must be between 0 and 16: the leader sends every write to each of them"
                        type: integer
                  serverIdOffset:
                    default: 0
                    description: "Added to the server id of every member (the first has id 1 + offset), so that several clusters can form one ensemble. Cannot be changed, unless a take-over asks for it. Default: 0."
                    x-kubernetes-validations:
                      - rule: self >= 0 && self + 9 <= 254
                        message: "serverIdOffset must be between 0 and 245: ids end at 254"
                    type: integer
                  image:
                    description: "The container image of the members. Default: the image of the operator."
                    x-kubernetes-validations:
                      - rule: self.matches('^[^[:space:]]+$') && !self.contains('://')
                        message: image must be one image reference without spaces and without https://, such as zabkeeper:0.1.0
                    type: string
                    minLength: 1
                    maxLength: 512
                  imagePullPolicy:
                    default: IfNotPresent
                    description: "When a node pulls the image. Default: IfNotPresent."
                    type: string
                    enum:
                      - Always
                      - IfNotPresent
                      - Never
                  imagePullSecrets:
                    x-kubernetes-validations:
                      - rule: self.all(a, self.exists_one(b, a.name == b.name))
                        message: "imagePullSecrets must not name a Secret twice: remove one of the two"
                    description: Secrets of this namespace with credentials for the image registry.
                    maxItems: 16
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: imagePullSecrets[].name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                          description: The name of the Secret.
                      required:
                        - name
                  storage:
                    default:
                      size: 10Gi
                      whenDeleted: Retain
                      whenScaled: Retain
                    description: The volumes of the members.
                    type: object
                    properties:
                      size:
                        default: 10Gi
                        description: "The size of the volume of each member, which holds its log and snapshots. It can grow, but not shrink. Default: 10Gi."
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: isQuantity(self)
                            message: must be an amount such as 512Mi, 1Gi or 20Gi
                      storageClassName:
                        description: "The StorageClass of the volumes. Default: the default class of the Kubernetes cluster. Cannot be changed once the ensemble is formed."
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: storage.storageClassName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                      transactionLog:
                        description: A second volume of each member for its transaction log (dataLogDir), so that snapshots do not delay writes. Can be added to a running ensemble, but not removed.
                        type: object
                        properties:
                          size:
                            type: string
                            maxLength: 32
                            description: The size of the volume. Existing volumes grow, but never shrink.
                            x-kubernetes-validations:
                              - rule: isQuantity(self) && quantity(self).compareTo(quantity('64Mi')) >= 0
                                message: storage.transactionLog.size must be an amount of 64Mi or more, such as 2Gi
                          storageClassName:
                            description: "The StorageClass of new volumes. Default: the default class of the Kubernetes cluster."
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: storage.transactionLog.storageClassName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                        required:
                          - size
                      whenDeleted:
                        default: Retain
                        description: "What happens to the volumes when this resource is deleted. Retain: they stay, and a new cluster of the same name continues with them. Delete: they are deleted. Default: Retain."
                        type: string
                        enum:
                          - Retain
                          - Delete
                      whenScaled:
                        default: Retain
                        description: "What happens to the volume of a member that leaves when the cluster is scaled down. Retain: it stays, and the member continues with it when it returns. Delete: it is deleted. Default: Retain."
                        type: string
                        enum:
                          - Retain
                          - Delete
                    x-kubernetes-validations:
                      - rule: "!isQuantity(self.size) || quantity(self.size).compareTo(quantity('64Mi')) >= 0"
                        message: "storage.size must be 64Mi or more: a member needs room for a few snapshots and logs"
                      - rule: "!isQuantity(self.size) || quantity(self.size).compareTo(quantity('1Ei')) <= 0"
                        message: "storage.size must be 1Ei or less: no volume is larger"
                  tls:
                    default:
                      enabled: true
                      certificateLifetimeDays: 90
                      caLifetimeDays: 3650
                      clientGracePeriodHours: 24
                    description: TLS between the members, and the source of all certificates of the ensemble.
                    type: object
                    properties:
                      enabled:
                        default: true
                        description: "Mutual TLS on the quorum, election and admin ports. A change restarts every member three times, one at a time. Default: true."
                        type: boolean
                      issuerRef:
                        description: "The issuer of cert-manager that signs the certificates. Default: a CA that the operator creates."
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: tls.issuerRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: The name of the issuer.
                          kind:
                            default: Issuer
                            description: "Issuer, ClusterIssuer, or the kind of an external issuer. Default: Issuer."
                            type: string
                            minLength: 1
                            maxLength: 63
                          group:
                            default: cert-manager.io
                            description: "The API group of the issuer. Default: cert-manager.io."
                            type: string
                            minLength: 1
                            maxLength: 253
                        required:
                          - name
                      certificateLifetimeDays:
                        default: 90
                        description: "How long a certificate is valid. It is renewed after two thirds of this time. Default: 90."
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 3650
                            message: tls.certificateLifetimeDays must be between 1 and 3650
                        type: integer
                      caLifetimeDays:
                        default: 3650
                        description: "How long the operator's CA is valid. It is rotated after two thirds of this time, or if this changes. Default: 3650."
                        x-kubernetes-validations:
                          - rule: self <= 36500
                            message: tls.caLifetimeDays must be 36500 or fewer
                        type: integer
                      clientGracePeriodHours:
                        default: 24
                        description: "How long a new CA is published to clients before members use it. Only if a listener has TLS. Default: 24."
                        x-kubernetes-validations:
                          - rule: self >= 0 && self <= 8760
                            message: tls.clientGracePeriodHours must be between 0 and 8760
                        type: integer
                    x-kubernetes-validations:
                      - rule: self.caLifetimeDays >= 3 * self.certificateLifetimeDays
                        message: "tls.caLifetimeDays must be at least three times certificateLifetimeDays: no certificate may outlive its CA"
                  resources:
                    default:
                      requests:
                        cpu: 50m
                        memory: 256Mi
                      limits:
                        memory: 1Gi
                    description: CPU and memory of each member. If it is set, no part of the default applies.
                    x-kubernetes-validations:
                      - rule: "!(has(self.requests) && 'cpu' in self.requests && isQuantity(string(self.requests['cpu'])) && has(self.limits) && 'cpu' in self.limits && isQuantity(string(self.limits['cpu']))) || quantity(string(self.requests['cpu'])).compareTo(quantity(string(self.limits['cpu']))) <= 0"
                        message: "resources.requests.cpu must not be above resources.limits.cpu: lower the request, or raise the limit"
                        fieldPath: .requests
                      - rule: "!(has(self.requests) && 'memory' in self.requests && isQuantity(string(self.requests['memory'])) && has(self.limits) && 'memory' in self.limits && isQuantity(string(self.limits['memory']))) || quantity(string(self.requests['memory'])).compareTo(quantity(string(self.limits['memory']))) <= 0"
                        message: "resources.requests.memory must not be above resources.limits.memory: lower the request, or raise the limit"
                        fieldPath: .requests
                      - rule: "!has(self.limits) || !('memory' in self.limits) || !isQuantity(string(self.limits['memory'])) || quantity(string(self.limits['memory'])).compareTo(quantity('192Mi')) >= 0"
                        message: "resources.limits.memory must be 192Mi or more: a member does not start with less"
                        fieldPath: .limits
                    type: object
                    properties:
                      requests:
                        description: What a node must have free for each member.
                        type: object
                        additionalProperties:
                          x-kubernetes-int-or-string: true
                        maxProperties: 8
                        x-kubernetes-validations:
                          - rule: self.all(name, name in ['cpu', 'memory', 'ephemeral-storage'] || name.startsWith('hugepages-') || name.contains('/'))
                            message: resources may only name cpu, memory, ephemeral-storage, hugepages-SIZE, or a device by its driver's name, such as example.com/disk
                          - rule: self.all(name, isQuantity(string(self[name])))
                            message: resources must be amounts such as 500m or 2 for cpu, and 512Mi or 2Gi for memory
                          - rule: self.all(name, !string(self[name]).startsWith('-'))
                            message: "resources must not be negative: remove what is not to be limited or asked for"
                      limits:
                        description: What each member may use at most.
                        type: object
                        additionalProperties:
                          x-kubernetes-int-or-string: true
                        maxProperties: 8
                        x-kubernetes-validations:
                          - rule: self.all(name, name in ['cpu', 'memory', 'ephemeral-storage'] || name.startsWith('hugepages-') || name.contains('/'))
                            message: resources may only name cpu, memory, ephemeral-storage, hugepages-SIZE, or a device by its driver's name, such as example.com/disk
                          - rule: self.all(name, isQuantity(string(self[name])))
                            message: resources must be amounts such as 500m or 2 for cpu, and 512Mi or 2Gi for memory
                          - rule: self.all(name, !string(self[name]).startsWith('-'))
                            message: "resources must not be negative: remove what is not to be limited or asked for"
                  listeners:
                    default:
                      - name: client
                        port: 2181
                        tls: Disabled
                        authentication: []
                        type: ClusterIP
                        perMember: false
                    description: The ports for clients. A change of name, port, tls or authentication restarts the members one at a time.
                    x-kubernetes-validations:
                      - rule: size(self) > 0
                        message: "listeners must not be empty: leave the field out for plaintext on port 2181"
                      - rule: self.all(a, self.exists_one(b, a.name == b.name))
                        message: "two listeners have the same name: rename one"
                      - rule: self.all(a, self.exists_one(b, a.port == b.port))
                        message: "two listeners have the same port: for TLS and plaintext on one port, use one listener with tls: Optional"
                    maxItems: 8
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 63
                          description: Names its port in Services, and its keys in the ConfigMap NAME-client.
                          x-kubernetes-validations:
                            - rule: size(self) <= 9 && self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                              message: "the name of a listener must begin with a letter and have up to 9 lower-case letters, digits and hyphens: it becomes part of the names of Services"
                            - rule: "!(self in ['operator', 'quorum', 'election', 'admin', 'metrics', 'local'])"
                              message: "the names operator, quorum, election, admin, metrics, local belong to other ports of the members: choose another one"
                        port:
                          type: integer
                          description: Its port in the pods and Services.
                          x-kubernetes-validations:
                            - rule: self >= 1024 && self <= 65535
                              message: "the port of a listener must be between 1024 and 65535: members do not run as root"
                            - rule: "!(self in [2180, 2182, 2888, 3888, 8080, 7000])"
                              message: "the members use the ports 2180, 2182, 2888, 3888, 8080, 7000 themselves: choose another one, such as 2281"
                        tls:
                          default: Disabled
                          description: "Whether clients use TLS. Optional accepts both TLS and plaintext on the port, while clients move over. Default: Disabled."
                          type: string
                          enum:
                            - Disabled
                            - Optional
                            - Required
                        authentication:
                          default: []
                          description: "A client must authenticate with one of these schemes. x509: a certificate of clientAuthentication.caSecret. sasl (DIGEST-MD5) and digest: a user of clientAuthentication.usersSecret. sasl (GSSAPI): a principal of clientAuthentication.kerberos."
                          maxItems: 3
                          type: array
                          items:
                            type: string
                            enum:
                              - x509
                              - sasl
                              - digest
                        allowFrom:
                          description: "The only peers that the NetworkPolicy admits to the port. Default: all."
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              podSelector:
                                description: Pods with these labels, in this namespace unless namespaceSelector is set.
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels that must have these values.
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 4096
                                    maxProperties: 64
                                  matchExpressions:
                                    description: Further requirements; all must be met.
                                    maxItems: 32
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          maxLength: 317
                                          description: The key of the label.
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the key relates to values.
                                        values:
                                          description: The values; none for Exists and DoesNotExist.
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 256
                                      required:
                                        - key
                                        - operator
                              namespaceSelector:
                                description: Namespaces with these labels; {} selects all.
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels that must have these values.
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 4096
                                    maxProperties: 64
                                  matchExpressions:
                                    description: Further requirements; all must be met.
                                    maxItems: 32
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          maxLength: 317
                                          description: The key of the label.
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the key relates to values.
                                        values:
                                          description: The values; none for Exists and DoesNotExist.
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 256
                                      required:
                                        - key
                                        - operator
                              ipBlock:
                                description: A range of IP addresses.
                                type: object
                                properties:
                                  cidr:
                                    type: string
                                    maxLength: 43
                                    x-kubernetes-validations:
                                      - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                        message: must be a range of addresses such as 10.0.0.0/8
                                    description: The range, such as 10.0.0.0/8.
                                  except:
                                    description: Parts of the range that are not admitted.
                                    maxItems: 8
                                    type: array
                                    items:
                                      type: string
                                      maxLength: 43
                                      x-kubernetes-validations:
                                        - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                          message: must be a range of addresses such as 10.0.0.0/8
                                required:
                                  - cidr
                            x-kubernetes-validations:
                              - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                                message: a peer must have either ipBlock, or podSelector and namespaceSelector (one or both)
                        type:
                          default: ClusterIP
                          description: "Every listener is a port of the Service NAME-client. NodePort and LoadBalancer add a Service NAME-external-LISTENER. Default: ClusterIP."
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                        perMember:
                          default: false
                          description: "Creates a Service POD-LISTENER for each member instead of NAME-external-LISTENER. Default: false."
                          type: boolean
                        advertisedHost:
                          description: "The host that clients outside connect to, for the certificate and the connect string. With perMember, {pod} is replaced by the name of the pod. Default: the address of the load balancer."
                          type: string
                          maxLength: 200
                          x-kubernetes-validations:
                            - rule: self.matches('^([a-z0-9]|[{]pod[}])((-*|[.])([a-z0-9]|[{]pod[}]))*$')
                              message: advertisedHost must be a host name in lower case or an IPv4 address, without a port, such as zk.example.com or {pod}.example.com
                        advertisedPort:
                          description: The port that clients outside connect to, if a gateway or proxy changes it.
                          type: integer
                          minimum: 1
                          maximum: 65535
                        nodePort:
                          description: "The port on the nodes; with perMember, that of the first member. Default: a free one."
                          type: integer
                          minimum: 1
                          maximum: 65535
                        annotations:
                          description: Annotations of its Services. In those of a member, {pod} in a value is replaced by the name of the pod.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 4096
                          maxProperties: 64
                        labels:
                          description: Additional labels of its Services.
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 4096
                          maxProperties: 64
                        loadBalancerClass:
                          description: The implementation of the load balancer. Kubernetes does not allow changing it.
                          type: string
                          maxLength: 317
                        loadBalancerSourceRanges:
                          description: The only networks that the load balancer admits.
                          maxItems: 32
                          type: array
                          items:
                            type: string
                            maxLength: 43
                            x-kubernetes-validations:
                              - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                message: must be a range of addresses such as 10.0.0.0/8
                        externalTrafficPolicy:
                          description: "Local keeps the source addresses, which ipBlock and maxClientCnxns need, but only nodes with a member answer. Default: Local for LoadBalancer, Cluster for NodePort."
                          type: string
                          enum:
                            - Local
                            - Cluster
                      required:
                        - name
                        - port
                      x-kubernetes-validations:
                        - rule: "!('x509' in self.authentication) || self.tls != 'Disabled'"
                          message: "authentication x509 needs TLS: set tls to Required"
                        - rule: self.type == 'LoadBalancer' || !has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)
                          message: "loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer: restrict other listeners with allowFrom"
                        - rule: self.type != 'ClusterIP' || !has(self.nodePort) && !has(self.externalTrafficPolicy)
                          message: nodePort and externalTrafficPolicy need type NodePort or LoadBalancer
                        - rule: self.type != 'ClusterIP' || self.perMember || !has(self.annotations) && !has(self.labels)
                          message: "this listener has no Service of its own: use spec.serviceAnnotations and spec.serviceLabels"
                        - rule: self.type != 'NodePort' || has(self.advertisedHost)
                          message: "type NodePort needs advertisedHost: a name or address at which clients reach the nodes"
                        - rule: self.type != 'LoadBalancer' || self.tls == 'Disabled' || has(self.advertisedHost)
                          message: "a LoadBalancer with TLS needs advertisedHost: clients compare it with the certificate"
                        - rule: self.perMember || !has(self.advertisedHost) || !self.advertisedHost.contains('{pod}')
                          message: "{pod} in advertisedHost needs perMember: true"
                  clientAuthentication:
                    description: The credentials that listeners accept. Members load changes of these Secrets without a restart.
                    default: {}
                    type: object
                    properties:
                      usersSecret:
                        description: A Secret in which each key is a user and its value the password.
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: clientAuthentication.usersSecret.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: The name of the Secret.
                        required:
                          - name
                      caSecret:
                        description: A Secret whose key ca.crt has the CAs that issue the certificates of clients, in PEM.
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: clientAuthentication.caSecret.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: The name of the Secret.
                        required:
                          - name
                      kerberos:
                        description: Lets clients log in with Kerberos, as the scheme sasl. A change of these fields restarts the members one at a time.
                        type: object
                        properties:
                          secret:
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: clientAuthentication.kerberos.secret.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: The name of the Secret.
                            required:
                              - name
                            description: A Secret with the keys keytab and krb5.conf. The keytab has SERVICE/HOST for each host name that clients connect to.
                          service:
                            default: zookeeper
                            description: "The first part of the principals in the keytab. Default: zookeeper."
                            x-kubernetes-validations:
                              - rule: self.matches('^[-._a-zA-Z0-9]+$')
                                message: service must be a name without host and realm, such as zookeeper
                            type: string
                            maxLength: 64
                          authToLocal:
                            default:
                              - DEFAULT
                            description: ZooKeeper's rules for the short name of a principal. A principal to which none applies cannot log in. DEFAULT applies to the default realm of krb5.conf.
                            maxItems: 32
                            type: array
                            items:
                              type: string
                              maxLength: 256
                              x-kubernetes-validations:
                                - rule: self.matches(r'^(DEFAULT|RULE:\[[12]:([^]$]|\$[0-2])*\](\([^)]*\))?(s/[^/]*/[^/]*/g?)?)$') && self.matches('^[ -~]*$')
                                  message: a rule of authToLocal must be DEFAULT, or RULE:[n:format] with an optional (filter) and s/from/to/, in ASCII on one line
                          removeHost:
                            default: false
                            description: "Leaves /host out of the name that ACLs refer to. Default: false."
                            type: boolean
                          removeRealm:
                            default: false
                            description: "Leaves @REALM out of the name that ACLs refer to. Default: false."
                            type: boolean
                        required:
                          - secret
                  networkPolicy:
                    default:
                      enabled: true
                    description: The NetworkPolicy of the members. It has an effect only if the network plugin of the cluster enforces policies.
                    type: object
                    properties:
                      enabled:
                        default: true
                        description: "Whether the operator creates the NetworkPolicy. Default: true."
                        type: boolean
                      metrics:
                        description: "The peers that may read metrics. Default: the namespaces monitoring, openshift-user-workload-monitoring, gmp-system and gke-gmp-system, and pods of any namespace with the label app.kubernetes.io/name=prometheus."
                        maxItems: 16
                        type: array
                        items:
                          type: object
                          properties:
                            podSelector:
                              description: Pods with these labels, in this namespace unless namespaceSelector is set.
                              type: object
                              properties:
                                matchLabels:
                                  description: Labels that must have these values.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 4096
                                  maxProperties: 64
                                matchExpressions:
                                  description: Further requirements; all must be met.
                                  maxItems: 32
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      key:
                                        type: string
                                        maxLength: 317
                                        description: The key of the label.
                                      operator:
                                        type: string
                                        enum:
                                          - In
                                          - NotIn
                                          - Exists
                                          - DoesNotExist
                                        description: How the key relates to values.
                                      values:
                                        description: The values; none for Exists and DoesNotExist.
                                        maxItems: 64
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 256
                                    required:
                                      - key
                                      - operator
                            namespaceSelector:
                              description: Namespaces with these labels; {} selects all.
                              type: object
                              properties:
                                matchLabels:
                                  description: Labels that must have these values.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 4096
                                  maxProperties: 64
                                matchExpressions:
                                  description: Further requirements; all must be met.
                                  maxItems: 32
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      key:
                                        type: string
                                        maxLength: 317
                                        description: The key of the label.
                                      operator:
                                        type: string
                                        enum:
                                          - In
                                          - NotIn
                                          - Exists
                                          - DoesNotExist
                                        description: How the key relates to values.
                                      values:
                                        description: The values; none for Exists and DoesNotExist.
                                        maxItems: 64
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 256
                                    required:
                                      - key
                                      - operator
                            ipBlock:
                              description: A range of IP addresses.
                              type: object
                              properties:
                                cidr:
                                  type: string
                                  maxLength: 43
                                  x-kubernetes-validations:
                                    - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                      message: must be a range of addresses such as 10.0.0.0/8
                                  description: The range, such as 10.0.0.0/8.
                                except:
                                  description: Parts of the range that are not admitted.
                                  maxItems: 8
                                  type: array
                                  items:
                                    type: string
                                    maxLength: 43
                                    x-kubernetes-validations:
                                      - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                        message: must be a range of addresses such as 10.0.0.0/8
                              required:
                                - cidr
                          x-kubernetes-validations:
                            - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                              message: a peer must have either ipBlock, or podSelector and namespaceSelector (one or both)
                      members:
                        description: "Further peers that may connect to the quorum, election and admin ports: the members and operators of other clusters, or the servers of a take-over."
                        maxItems: 16
                        type: array
                        items:
                          type: object
                          properties:
                            podSelector:
                              description: Pods with these labels, in this namespace unless namespaceSelector is set.
                              type: object
                              properties:
                                matchLabels:
                                  description: Labels that must have these values.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 4096
                                  maxProperties: 64
                                matchExpressions:
                                  description: Further requirements; all must be met.
                                  maxItems: 32
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      key:
                                        type: string
                                        maxLength: 317
                                        description: The key of the label.
                                      operator:
                                        type: string
                                        enum:
                                          - In
                                          - NotIn
                                          - Exists
                                          - DoesNotExist
                                        description: How the key relates to values.
                                      values:
                                        description: The values; none for Exists and DoesNotExist.
                                        maxItems: 64
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 256
                                    required:
                                      - key
                                      - operator
                            namespaceSelector:
                              description: Namespaces with these labels; {} selects all.
                              type: object
                              properties:
                                matchLabels:
                                  description: Labels that must have these values.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 4096
                                  maxProperties: 64
                                matchExpressions:
                                  description: Further requirements; all must be met.
                                  maxItems: 32
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      key:
                                        type: string
                                        maxLength: 317
                                        description: The key of the label.
                                      operator:
                                        type: string
                                        enum:
                                          - In
                                          - NotIn
                                          - Exists
                                          - DoesNotExist
                                        description: How the key relates to values.
                                      values:
                                        description: The values; none for Exists and DoesNotExist.
                                        maxItems: 64
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 256
                                    required:
                                      - key
                                      - operator
                            ipBlock:
                              description: A range of IP addresses.
                              type: object
                              properties:
                                cidr:
                                  type: string
                                  maxLength: 43
                                  x-kubernetes-validations:
                                    - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                      message: must be a range of addresses such as 10.0.0.0/8
                                  description: The range, such as 10.0.0.0/8.
                                except:
                                  description: Parts of the range that are not admitted.
                                  maxItems: 8
                                  type: array
                                  items:
                                    type: string
                                    maxLength: 43
                                    x-kubernetes-validations:
                                      - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                        message: must be a range of addresses such as 10.0.0.0/8
                              required:
                                - cidr
                          x-kubernetes-validations:
                            - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                              message: a peer must have either ipBlock, or podSelector and namespaceSelector (one or both)
                  tenants:
                    description: Which CoordinationTenants may use the ensemble. A change restarts no member.
                    type: object
                    properties:
                      namespaces:
                        x-kubernetes-validations:
                          - rule: self.all(a, self.exists_one(b, a.name == b.name))
                            message: "tenants.namespaces names a namespace twice: remove one of the two"
                        description: The namespaces that may have tenants, and that the NetworkPolicy admits to their listener. The namespace of the cluster may always have tenants. Removing another one ends the logins of its tenants, and keeps their znodes.
                        maxItems: 128
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                  message: "tenants.namespaces[].name must be the name of one namespace: lower-case letters, digits and '-', without patterns"
                              description: The name of the namespace.
                            maxLimits:
                              description: The largest limits of each of its tenants. A tenant that sets no limit gets these.
                              type: object
                              properties:
                                znodes:
                                  description: The most znodes, with the root.
                                  type: integer
                                  x-kubernetes-validations:
                                    - rule: self >= 1 && self <= 1000000000
                                      message: must be between 1 and 1000000000, or left out
                                bytes:
                                  description: The most bytes of paths, data and ACLs, such as 50Mi.
                                  type: string
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: isQuantity(self) && quantity(self).compareTo(quantity('1k')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                                      message: must be an amount between 1k and 1Ti, such as 50Mi
                                connections:
                                  description: The most connections to each member.
                                  type: integer
                                  x-kubernetes-validations:
                                    - rule: self >= 1 && self <= 1000000000
                                      message: must be between 1 and 1000000000, or left out
                                watches:
                                  description: The most watched paths on each member.
                                  type: integer
                                  x-kubernetes-validations:
                                    - rule: self >= 1 && self <= 1000000000
                                      message: must be between 1 and 1000000000, or left out
                                requestsPerSecond:
                                  description: Further requests to a member wait.
                                  type: integer
                                  x-kubernetes-validations:
                                    - rule: self >= 1 && self <= 1000000000
                                      message: must be between 1 and 1000000000, or left out
                          required:
                            - name
                      listener:
                        description: "The listener in the Secrets of tenants. Default: the first one with the authentication sasl or digest, or else the first one without authentication."
                        type: string
                        maxLength: 63
                      adoptions:
                        description: Permissions for tenants to choose their root, or to get znodes that exist already. Remove each one when its tenant is ready.
                        maxItems: 32
                        type: array
                        items:
                          type: object
                          properties:
                            namespace:
                              type: string
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                  message: "tenants.adoptions[].namespace must be the name of one namespace: lower-case letters, digits and '-', without patterns"
                              description: The namespace of the CoordinationTenant.
                            name:
                              type: string
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                  message: tenants.adoptions[].name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                              description: The name of the CoordinationTenant.
                            root:
                              type: string
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches('^(/[.]*[-_a-zA-Z0-9][-_.a-zA-Z0-9]*)+$')
                                  message: root must be a path such as /kafka, of letters, digits, '-', '_' and '.', without a slash at its end
                                - rule: "!self.matches('^/(zoo)?keeper(/|$)')"
                                  message: "root cannot be in /zookeeper or /keeper, which belong to the servers: choose another path"
                              description: The root that the tenant may have, with all znodes that exist there.
                            user:
                              description: The value that spec.user of the tenant may have.
                              type: string
                              maxLength: 128
                              x-kubernetes-validations:
                                - rule: self.matches('^[a-z0-9][-_.a-z0-9]*$')
                                  message: user must have only lower-case letters, digits, '-', '_' and '.', and begin with a letter or digit
                          required:
                            - namespace
                            - name
                            - root
                  multiCluster:
                    description: "Gives the members addresses for servers outside this Kubernetes cluster: those of a take-over, or the other parts of an ensemble that spans clusters. The first part forms that ensemble; the others set bootstrap.join."
                    type: object
                    properties:
                      domain:
                        type: string
                        maxLength: 189
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: multiCluster.domain must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                        description: The members advertise POD.DOMAIN as their address. It must resolve in all clusters, and cannot be changed.
                      peerDomains:
                        default: []
                        description: The domains of the other clusters. A server with a certificate for a host in one of them may join the ensemble.
                        maxItems: 8
                        type: array
                        items:
                          type: string
                          maxLength: 189
                          x-kubernetes-validations:
                            - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                              message: multiCluster.peerDomains[] must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                      sessionSecret:
                        description: Needed for peerDomains, and cannot be added later. A Secret whose key sessionSecret has the same 16 or more random characters in all clusters, so that sessions can move between them.
                        x-kubernetes-validations:
                          - rule: self == oldSelf
                            message: "multiCluster.sessionSecret cannot be changed: the passwords of all sessions depend on it"
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: multiCluster.sessionSecret.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: The name of the Secret.
                        required:
                          - name
                      service:
                        description: A Service for each member with the name of its pod, and the quorum, election and admin ports; with bootstrap.takeOver, port 2181 too. Not needed if pods are reachable across the clusters.
                        type: object
                        properties:
                          annotations:
                            description: Annotations of its Services. In those of a member, {pod} in a value is replaced by the name of the pod.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 4096
                            maxProperties: 64
                          labels:
                            description: Additional labels of its Services.
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 4096
                            maxProperties: 64
                          loadBalancerClass:
                            description: The implementation of the load balancer. Kubernetes does not allow changing it.
                            type: string
                            maxLength: 317
                          loadBalancerSourceRanges:
                            description: The only networks that the load balancer admits.
                            maxItems: 32
                            type: array
                            items:
                              type: string
                              maxLength: 43
                              x-kubernetes-validations:
                                - rule: self.matches('^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]*:[0-9a-f:]+)/[0-9]{1,3}$')
                                  message: must be a range of addresses such as 10.0.0.0/8
                          externalTrafficPolicy:
                            description: "Local keeps the source addresses, which ipBlock and maxClientCnxns need, but only nodes with a member answer. Default: Local for LoadBalancer, Cluster for NodePort."
                            type: string
                            enum:
                              - Local
                              - Cluster
                          type:
                            type: string
                            enum:
                              - ClusterIP
                              - LoadBalancer
                            description: ClusterIP suits networks that export Services to other clusters.
                        required:
                          - type
                        x-kubernetes-validations:
                          - rule: self.type == 'LoadBalancer' || !has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)
                            message: "loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer: restrict other Services with networkPolicy.members"
                    required:
                      - domain
                  serviceLabels:
                    description: Additional labels of every Service. They do not replace the labels of the operator.
                    type: object
                    additionalProperties:
                      type: string
                      maxLength: 63
                    maxProperties: 32
                    x-kubernetes-validations:
                      - rule: self.all(key, self[key].matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$'))
                        message: "serviceLabels: the value of a label must have only letters, digits, '-', '_' and '.', and begin and end with a letter or digit"
                      - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        message: "serviceLabels: the key of a label must be a name of 63 characters or fewer, such as team, or example.com/team"
                  serviceAnnotations:
                    description: Annotations of every Service.
                    x-kubernetes-validations:
                      - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        message: "serviceAnnotations: a key must be a name of 63 characters or fewer, such as example.com/team"
                    type: object
                    additionalProperties:
                      type: string
                      maxLength: 4096
                    maxProperties: 64
                  config:
                    default: {}
                    description: Additional keys of zoo.cfg, such as snapCount, maxClientCnxns or 4lw.commands.whitelist. A change restarts the members one at a time.
                    maxProperties: 24
                    x-kubernetes-validations:
                      - rule: self.all(key, !(key.startsWith('server.') || key.startsWith('group.') || key.startsWith('weight.')))
                        message: "config must not list members (server.N, group.N, weight.N): the operator writes them from replicas; remove the key"
                      - rule: "!self.exists(key, key in ['DigestAuthenticationProvider.enabled', 'admin.commandURL', 'admin.enableServer', 'admin.serverAddress', 'admin.serverPort', 'clientPort', 'clientPortAddress', 'clientPortFromServerLine', 'dataDir', 'dataLogDir', 'datadir.autocreate', 'db.autocreate', 'dynamicConfigFile', 'electionAlg', 'ensembleAuthName', 'forceSync', 'metricsProvider.className', 'metricsProvider.httpHost', 'metricsProvider.httpPort', 'multiAddress.enabled', 'observerMasterPort', 'peerType', 'quorumListenOnAllIPs', 'reconfigEnabled', 'snapshot.trust.empty', 'standaloneEnabled'])"
                        message: "config must not set keys that the operator sets itself (DigestAuthenticationProvider.enabled, admin.commandURL, admin.enableServer, admin.serverAddress, admin.serverPort, clientPort, clientPortAddress, clientPortFromServerLine, dataDir, dataLogDir, datadir.autocreate, db.autocreate, dynamicConfigFile, electionAlg, ensembleAuthName, forceSync, metricsProvider.className, metricsProvider.httpHost, metricsProvider.httpPort, multiAddress.enabled, observerMasterPort, peerType, quorumListenOnAllIPs, reconfigEnabled, snapshot.trust.empty, standaloneEnabled): remove the key"
                      - rule: "!('DigestAuthenticationProvider.superDigest' in self)"
                        message: "config must not set DigestAuthenticationProvider.superDigest: the operator creates the super user; its password is in the Secret NAME-operator"
                      - rule: "!('tickTime' in self)"
                        message: "config must not set tickTime: set spec.tickTimeMs instead"
                      - rule: "!('initLimit' in self)"
                        message: "config must not set initLimit: set spec.initLimitTicks instead"
                      - rule: "!('syncLimit' in self)"
                        message: "config must not set syncLimit: set spec.syncLimitTicks instead"
                      - rule: self.all(key, key in ['4lw.commands.whitelist', 'DigestAuthenticationProvider.digestAlg', 'IPAuthenticationProvider.usexforwardedfor', 'admin.rateLimiterIntervalInMS', 'admin.snapshot.enabled', 'admin.snapshot.intervalInMS', 'audit.enable', 'autopurge.purgeInterval', 'autopurge.snapRetainCount', 'clickHouseKeeperEnabled', 'clientPortListenBacklog', 'cnxTimeout', 'commitLogCount', 'connectionDecreaseRatio', 'connectionDropDecrease', 'connectionDropIncrease', 'connectionFreezeTime', 'connectionMaxTokens', 'connectionTokenFillCount', 'connectionTokenFillTime', 'connection_throttle_global_session_weight', 'connection_throttle_local_session_weight', 'connection_throttle_renew_session_weight', 'connection_throttle_weight_enabled', 'dataMebibytesMax', 'digest.enabled', 'enforceQuota', 'extendedTypesEnabled', 'fsync.warningthresholdms', 'globalOutstandingLimit', 'jute.maxbuffer', 'largeRequestMaxBytes', 'largeRequestThreshold', 'localSessionsEnabled', 'localSessionsUpgradingEnabled', 'maxClientCnxns', 'maxCnxns', 'maxSessionTimeout', 'minSessionTimeout', 'nio.sessionlessCnxnTimeout', 'preAllocSize', 'readonlymode.enabled', 'requestStaleConnectionCheck', 'requestStaleLatencyCheck', 'requestThrottleDropStale', 'requestThrottleLimit', 'requestThrottleStallTime', 'skipACL', 'snapCount', 'snapSizeLimitInKb', 'snapshot.compression.method', 'throttledOpWaitTime', 'treeCheckIntervalMs', 'watchMebibytesMax', 'znode.container.checkIntervalMs', 'znode.container.maxNeverUsedIntervalMs', 'znode.container.maxPerMinute'] || key in ['DigestAuthenticationProvider.enabled', 'admin.commandURL', 'admin.enableServer', 'admin.serverAddress', 'admin.serverPort', 'clientPort', 'clientPortAddress', 'clientPortFromServerLine', 'dataDir', 'dataLogDir', 'datadir.autocreate', 'db.autocreate', 'dynamicConfigFile', 'electionAlg', 'ensembleAuthName', 'forceSync', 'metricsProvider.className', 'metricsProvider.httpHost', 'metricsProvider.httpPort', 'multiAddress.enabled', 'observerMasterPort', 'peerType', 'quorumListenOnAllIPs', 'reconfigEnabled', 'snapshot.trust.empty', 'standaloneEnabled', 'tickTime', 'initLimit', 'syncLimit', 'DigestAuthenticationProvider.superDigest'] || key.startsWith('server.') || key.startsWith('group.') || key.startsWith('weight.'))
                        message: "config accepts only these keys of zoo.cfg: 4lw.commands.whitelist, DigestAuthenticationProvider.digestAlg, IPAuthenticationProvider.usexforwardedfor, admin.rateLimiterIntervalInMS, admin.snapshot.enabled, admin.snapshot.intervalInMS, audit.enable, autopurge.purgeInterval, autopurge.snapRetainCount, clickHouseKeeperEnabled, clientPortListenBacklog, cnxTimeout, commitLogCount, connectionDecreaseRatio, connectionDropDecrease, connectionDropIncrease, connectionFreezeTime, connectionMaxTokens, connectionTokenFillCount, connectionTokenFillTime, connection_throttle_global_session_weight, connection_throttle_local_session_weight, connection_throttle_renew_session_weight, connection_throttle_weight_enabled, dataMebibytesMax, digest.enabled, enforceQuota, extendedTypesEnabled, fsync.warningthresholdms, globalOutstandingLimit, jute.maxbuffer, largeRequestMaxBytes, largeRequestThreshold, localSessionsEnabled, localSessionsUpgradingEnabled, maxClientCnxns, maxCnxns, maxSessionTimeout, minSessionTimeout, nio.sessionlessCnxnTimeout, preAllocSize, readonlymode.enabled, requestStaleConnectionCheck, requestStaleLatencyCheck, requestThrottleDropStale, requestThrottleLimit, requestThrottleStallTime, skipACL, snapCount, snapSizeLimitInKb, snapshot.compression.method, throttledOpWaitTime, treeCheckIntervalMs, watchMebibytesMax, znode.container.checkIntervalMs, znode.container.maxNeverUsedIntervalMs, znode.container.maxPerMinute"
                      - rule: "!('admin.rateLimiterIntervalInMS' in self) || string(self['admin.rateLimiterIntervalInMS']).matches(r'^-?\\d{1,10}$') && [int(string(self['admin.rateLimiterIntervalInMS']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.admin.rateLimiterIntervalInMS must be a whole number from 0 to 2147483647
                      - rule: "!('admin.snapshot.intervalInMS' in self) || string(self['admin.snapshot.intervalInMS']).matches(r'^-?\\d{1,10}$') && [int(string(self['admin.snapshot.intervalInMS']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.admin.snapshot.intervalInMS must be a whole number from 0 to 2147483647
                      - rule: "!('autopurge.purgeInterval' in self) || string(self['autopurge.purgeInterval']).matches(r'^-?\\d{1,10}$') && [int(string(self['autopurge.purgeInterval']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.autopurge.purgeInterval must be a whole number from 0 to 2147483647
                      - rule: "!('autopurge.snapRetainCount' in self) || string(self['autopurge.snapRetainCount']).matches(r'^-?\\d{1,10}$') && [int(string(self['autopurge.snapRetainCount']))].all(n, n >= 3 && n <= 2147483647)"
                        message: config.autopurge.snapRetainCount must be a whole number from 3 to 2147483647
                      - rule: "!('clientPortListenBacklog' in self) || string(self['clientPortListenBacklog']).matches(r'^-?\\d{1,10}$') && [int(string(self['clientPortListenBacklog']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.clientPortListenBacklog must be a whole number from 1 to 2147483647
                      - rule: "!('cnxTimeout' in self) || string(self['cnxTimeout']).matches(r'^-?\\d{1,10}$') && [int(string(self['cnxTimeout']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.cnxTimeout must be a whole number from 1 to 2147483647
                      - rule: "!('commitLogCount' in self) || string(self['commitLogCount']).matches(r'^-?\\d{1,10}$') && [int(string(self['commitLogCount']))].all(n, n >= 1 && n <= 1000000)"
                        message: config.commitLogCount must be a whole number from 1 to 1000000
                      - rule: "!('connectionFreezeTime' in self) || string(self['connectionFreezeTime']).matches(r'^-?\\d{1,10}$') && [int(string(self['connectionFreezeTime']))].all(n, n >= -1 && n <= 2147483647)"
                        message: config.connectionFreezeTime must be a whole number from -1 to 2147483647
                      - rule: "!('connectionMaxTokens' in self) || string(self['connectionMaxTokens']).matches(r'^-?\\d{1,10}$') && [int(string(self['connectionMaxTokens']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.connectionMaxTokens must be a whole number from 0 to 2147483647
                      - rule: "!('connectionTokenFillCount' in self) || string(self['connectionTokenFillCount']).matches(r'^-?\\d{1,10}$') && [int(string(self['connectionTokenFillCount']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.connectionTokenFillCount must be a whole number from 1 to 2147483647
                      - rule: "!('connectionTokenFillTime' in self) || string(self['connectionTokenFillTime']).matches(r'^-?\\d{1,10}$') && [int(string(self['connectionTokenFillTime']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.connectionTokenFillTime must be a whole number from 1 to 2147483647
                      - rule: "!('connection_throttle_global_session_weight' in self) || string(self['connection_throttle_global_session_weight']).matches(r'^-?\\d{1,10}$') && [int(string(self['connection_throttle_global_session_weight']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.connection_throttle_global_session_weight must be a whole number from 1 to 2147483647
                      - rule: "!('connection_throttle_local_session_weight' in self) || string(self['connection_throttle_local_session_weight']).matches(r'^-?\\d{1,10}$') && [int(string(self['connection_throttle_local_session_weight']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.connection_throttle_local_session_weight must be a whole number from 1 to 2147483647
                      - rule: "!('connection_throttle_renew_session_weight' in self) || string(self['connection_throttle_renew_session_weight']).matches(r'^-?\\d{1,10}$') && [int(string(self['connection_throttle_renew_session_weight']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.connection_throttle_renew_session_weight must be a whole number from 1 to 2147483647
                      - rule: "!('fsync.warningthresholdms' in self) || string(self['fsync.warningthresholdms']).matches(r'^-?\\d{1,10}$') && [int(string(self['fsync.warningthresholdms']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.fsync.warningthresholdms must be a whole number from 0 to 2147483647
                      - rule: "!('globalOutstandingLimit' in self) || string(self['globalOutstandingLimit']).matches(r'^-?\\d{1,10}$') && [int(string(self['globalOutstandingLimit']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.globalOutstandingLimit must be a whole number from 1 to 2147483647
                      - rule: "!('jute.maxbuffer' in self) || string(self['jute.maxbuffer']).matches(r'^-?\\d{1,10}$') && [int(string(self['jute.maxbuffer']))].all(n, n >= 1024 && n <= 1073741824)"
                        message: config.jute.maxbuffer must be a whole number from 1024 to 1073741824
                      - rule: "!('largeRequestMaxBytes' in self) || string(self['largeRequestMaxBytes']).matches(r'^-?\\d{1,10}$') && [int(string(self['largeRequestMaxBytes']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.largeRequestMaxBytes must be a whole number from 1 to 2147483647
                      - rule: "!('largeRequestThreshold' in self) || string(self['largeRequestThreshold']).matches(r'^-?\\d{1,10}$') && [int(string(self['largeRequestThreshold']))].all(n, n >= -1 && n <= 2147483647)"
                        message: config.largeRequestThreshold must be a whole number from -1 to 2147483647
                      - rule: "!('maxClientCnxns' in self) || string(self['maxClientCnxns']).matches(r'^-?\\d{1,10}$') && [int(string(self['maxClientCnxns']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.maxClientCnxns must be a whole number from 0 to 2147483647
                      - rule: "!('maxCnxns' in self) || string(self['maxCnxns']).matches(r'^-?\\d{1,10}$') && [int(string(self['maxCnxns']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.maxCnxns must be a whole number from 0 to 2147483647
                      - rule: "!('maxSessionTimeout' in self) || string(self['maxSessionTimeout']).matches(r'^-?\\d{1,10}$') && [int(string(self['maxSessionTimeout']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.maxSessionTimeout must be a whole number from 1 to 2147483647
                      - rule: "!('minSessionTimeout' in self) || string(self['minSessionTimeout']).matches(r'^-?\\d{1,10}$') && [int(string(self['minSessionTimeout']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.minSessionTimeout must be a whole number from 1 to 2147483647
                      - rule: "!('nio.sessionlessCnxnTimeout' in self) || string(self['nio.sessionlessCnxnTimeout']).matches(r'^-?\\d{1,10}$') && [int(string(self['nio.sessionlessCnxnTimeout']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.nio.sessionlessCnxnTimeout must be a whole number from 1 to 2147483647
                      - rule: "!('preAllocSize' in self) || string(self['preAllocSize']).matches(r'^-?\\d{1,10}$') && [int(string(self['preAllocSize']))].all(n, n >= 1 && n <= 2097152)"
                        message: config.preAllocSize must be a whole number from 1 to 2097152
                      - rule: "!('requestThrottleLimit' in self) || string(self['requestThrottleLimit']).matches(r'^-?\\d{1,10}$') && [int(string(self['requestThrottleLimit']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.requestThrottleLimit must be a whole number from 0 to 2147483647
                      - rule: "!('requestThrottleStallTime' in self) || string(self['requestThrottleStallTime']).matches(r'^-?\\d{1,10}$') && [int(string(self['requestThrottleStallTime']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.requestThrottleStallTime must be a whole number from 1 to 2147483647
                      - rule: "!('snapCount' in self) || string(self['snapCount']).matches(r'^-?\\d{1,10}$') && [int(string(self['snapCount']))].all(n, n >= 2 && n <= 2147483647)"
                        message: config.snapCount must be a whole number from 2 to 2147483647
                      - rule: "!('snapSizeLimitInKb' in self) || string(self['snapSizeLimitInKb']).matches(r'^-?\\d{1,10}$') && [int(string(self['snapSizeLimitInKb']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.snapSizeLimitInKb must be a whole number from 0 to 2147483647
                      - rule: "!('throttledOpWaitTime' in self) || string(self['throttledOpWaitTime']).matches(r'^-?\\d{1,10}$') && [int(string(self['throttledOpWaitTime']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.throttledOpWaitTime must be a whole number from 0 to 2147483647
                      - rule: "!('treeCheckIntervalMs' in self) || string(self['treeCheckIntervalMs']).matches(r'^-?\\d{1,10}$') && [int(string(self['treeCheckIntervalMs']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.treeCheckIntervalMs must be a whole number from 0 to 2147483647
                      - rule: "!('dataMebibytesMax' in self) || string(self['dataMebibytesMax']).matches(r'^-?\\d{1,10}$') && [int(string(self['dataMebibytesMax']))].all(n, n >= 0 && n <= 1048576)"
                        message: config.dataMebibytesMax must be a whole number from 0 to 1048576
                      - rule: "!('watchMebibytesMax' in self) || string(self['watchMebibytesMax']).matches(r'^-?\\d{1,10}$') && [int(string(self['watchMebibytesMax']))].all(n, n >= 1 && n <= 1048576)"
                        message: config.watchMebibytesMax must be a whole number from 1 to 1048576
                      - rule: "!('znode.container.checkIntervalMs' in self) || string(self['znode.container.checkIntervalMs']).matches(r'^-?\\d{1,10}$') && [int(string(self['znode.container.checkIntervalMs']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.znode.container.checkIntervalMs must be a whole number from 1 to 2147483647
                      - rule: "!('znode.container.maxNeverUsedIntervalMs' in self) || string(self['znode.container.maxNeverUsedIntervalMs']).matches(r'^-?\\d{1,10}$') && [int(string(self['znode.container.maxNeverUsedIntervalMs']))].all(n, n >= 0 && n <= 2147483647)"
                        message: config.znode.container.maxNeverUsedIntervalMs must be a whole number from 0 to 2147483647
                      - rule: "!('znode.container.maxPerMinute' in self) || string(self['znode.container.maxPerMinute']).matches(r'^-?\\d{1,10}$') && [int(string(self['znode.container.maxPerMinute']))].all(n, n >= 1 && n <= 2147483647)"
                        message: config.znode.container.maxPerMinute must be a whole number from 1 to 2147483647
                      - rule: "!('connectionDecreaseRatio' in self) || string(self['connectionDecreaseRatio']).matches('^(0|1|0[.][0-9]+)$')"
                        message: config.connectionDecreaseRatio must be a number from 0 to 1, in quotes
                      - rule: "!('connectionDropDecrease' in self) || string(self['connectionDropDecrease']).matches('^(0|1|0[.][0-9]+)$')"
                        message: config.connectionDropDecrease must be a number from 0 to 1, in quotes
                      - rule: "!('connectionDropIncrease' in self) || string(self['connectionDropIncrease']).matches('^(0|1|0[.][0-9]+)$')"
                        message: config.connectionDropIncrease must be a number from 0 to 1, in quotes
                      - rule: "!('IPAuthenticationProvider.usexforwardedfor' in self) || self['IPAuthenticationProvider.usexforwardedfor'] in ['true', 'false', 'yes', 'no']"
                        message: config.IPAuthenticationProvider.usexforwardedfor must be 'true' or 'false', in quotes
                      - rule: "!('admin.snapshot.enabled' in self) || self['admin.snapshot.enabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.admin.snapshot.enabled must be 'true' or 'false', in quotes
                      - rule: "!('audit.enable' in self) || self['audit.enable'] in ['true', 'false', 'yes', 'no']"
                        message: config.audit.enable must be 'true' or 'false', in quotes
                      - rule: "!('connection_throttle_weight_enabled' in self) || self['connection_throttle_weight_enabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.connection_throttle_weight_enabled must be 'true' or 'false', in quotes
                      - rule: "!('clickHouseKeeperEnabled' in self) || self['clickHouseKeeperEnabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.clickHouseKeeperEnabled must be 'true' or 'false', in quotes
                      - rule: "!('digest.enabled' in self) || self['digest.enabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.digest.enabled must be 'true' or 'false', in quotes
                      - rule: "!('enforceQuota' in self) || self['enforceQuota'] in ['true', 'false', 'yes', 'no']"
                        message: config.enforceQuota must be 'true' or 'false', in quotes
                      - rule: "!('extendedTypesEnabled' in self) || self['extendedTypesEnabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.extendedTypesEnabled must be 'true' or 'false', in quotes
                      - rule: "!('localSessionsEnabled' in self) || self['localSessionsEnabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.localSessionsEnabled must be 'true' or 'false', in quotes
                      - rule: "!('localSessionsUpgradingEnabled' in self) || self['localSessionsUpgradingEnabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.localSessionsUpgradingEnabled must be 'true' or 'false', in quotes
                      - rule: "!('readonlymode.enabled' in self) || self['readonlymode.enabled'] in ['true', 'false', 'yes', 'no']"
                        message: config.readonlymode.enabled must be 'true' or 'false', in quotes
                      - rule: "!('requestStaleConnectionCheck' in self) || self['requestStaleConnectionCheck'] in ['true', 'false', 'yes', 'no']"
                        message: config.requestStaleConnectionCheck must be 'true' or 'false', in quotes
                      - rule: "!('requestStaleLatencyCheck' in self) || self['requestStaleLatencyCheck'] in ['true', 'false', 'yes', 'no']"
                        message: config.requestStaleLatencyCheck must be 'true' or 'false', in quotes
                      - rule: "!('requestThrottleDropStale' in self) || self['requestThrottleDropStale'] in ['true', 'false', 'yes', 'no']"
                        message: config.requestThrottleDropStale must be 'true' or 'false', in quotes
                      - rule: "!('skipACL' in self) || self['skipACL'] in ['yes', 'no']"
                        message: config.skipACL must be 'yes' or 'no', in quotes
                      - rule: "!('DigestAuthenticationProvider.digestAlg' in self) || self['DigestAuthenticationProvider.digestAlg'] in ['SHA-1', 'SHA-256', 'SHA-512', 'SHA3-256']"
                        message: config.DigestAuthenticationProvider.digestAlg must be one of SHA-1, SHA-256, SHA-512, SHA3-256
                      - rule: "!('snapshot.compression.method' in self) || self['snapshot.compression.method'] in ['gz', 'snappy']"
                        message: config.snapshot.compression.method must be one of gz, snappy
                      - rule: "!('4lw.commands.whitelist' in self) || string(self['4lw.commands.whitelist']).matches('^([a-z]{4}( *, *[a-z]{4})*|[*])$')"
                        message: config.4lw.commands.whitelist must be four-letter words with commas between them, such as 'srvr, mntr', or '*'
                    type: object
                    additionalProperties:
                      x-kubernetes-int-or-string: true
                      pattern: ^[^\r\n]{0,256}$
                  tickTimeMs:
                    default: 2000
                    description: "The length of a tick in milliseconds: the unit of initLimitTicks, syncLimitTicks and session timeouts (tickTime in zoo.cfg). Default: 2000."
                    x-kubernetes-validations:
                      - rule: self >= 100 && self <= 60000
                        message: tickTimeMs must be between 100 and 60000 milliseconds
                    type: integer
                  initLimitTicks:
                    default: 10
                    description: "How many ticks a member may take to synchronize with a new leader (initLimit in zoo.cfg). Default: 10."
                    x-kubernetes-validations:
                      - rule: self >= 1 && self <= 10000
                        message: initLimitTicks must be between 1 and 10000 ticks
                    type: integer
                  syncLimitTicks:
                    default: 5
                    description: "How many ticks a member may be without contact to its leader (syncLimit in zoo.cfg). Default: 5."
                    x-kubernetes-validations:
                      - rule: self >= 1 && self <= 10000
                        message: syncLimitTicks must be between 1 and 10000 ticks
                    type: integer
                  scheduling:
                    description: Where the pods may run.
                    default: {}
                    type: object
                    properties:
                      nodeSelector:
                        description: Labels that a node must have to run a member.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                        maxProperties: 32
                        x-kubernetes-validations:
                          - rule: self.all(key, self[key].matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$'))
                            message: "scheduling.nodeSelector: the value of a label must have only letters, digits, '-', '_' and '.', and begin and end with a letter or digit"
                          - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                            message: "scheduling.nodeSelector: the key of a label must be a name of 63 characters or fewer, such as team, or example.com/team"
                      tolerations:
                        description: Taints of nodes that the members tolerate.
                        maxItems: 32
                        type: array
                        items:
                          type: object
                          properties:
                            key:
                              description: "The key of the taint. Default: any."
                              type: string
                              maxLength: 317
                            operator:
                              description: "How value relates to that of the taint. Default: Equal."
                              type: string
                              enum:
                                - Exists
                                - Equal
                                - Lt
                                - Gt
                            value:
                              description: The value to compare with.
                              type: string
                              maxLength: 256
                            effect:
                              description: "The effect of the taint. Default: any."
                              type: string
                              enum:
                                - NoSchedule
                                - PreferNoSchedule
                                - NoExecute
                            tolerationSeconds:
                              description: "For how long a NoExecute taint is tolerated. Default: forever."
                              type: integer
                          x-kubernetes-validations:
                            - rule: "!has(self.operator) || self.operator != 'Exists' || !has(self.value) || self.value == ''"
                              message: "a toleration with operator Exists must have no value: remove the value, or write operator: Equal"
                            - rule: has(self.key) && self.key != '' || has(self.operator) && self.operator == 'Exists'
                              message: "a toleration without a key tolerates everything, and must say so with operator: Exists"
                            - rule: "!has(self.tolerationSeconds) || has(self.effect) && self.effect == 'NoExecute'"
                              message: "tolerationSeconds has a meaning with effect: NoExecute only: set that, or remove tolerationSeconds"
                      affinity:
                        description: Rules for nodes and other pods. By default the members prefer different nodes.
                        type: object
                        properties:
                          nodeAffinity:
                            description: Nodes that the pods may or should run on.
                            type: object
                            properties:
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: Must be met for a pod to be scheduled.
                                type: object
                                properties:
                                  nodeSelectorTerms:
                                    minItems: 1
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        matchExpressions:
                                          description: Requirements on the labels of a node.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label or field.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                  - Gt
                                                  - Lt
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                        matchFields:
                                          description: Requirements on the fields of a node, such as metadata.name.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label or field.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                  - Gt
                                                  - Lt
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                    description: A node must match one of these.
                                required:
                                  - nodeSelectorTerms
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Is met where possible.
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  properties:
                                    weight:
                                      type: integer
                                      minimum: 1
                                      maximum: 100
                                      description: How much the preference counts, 1 to 100.
                                    preference:
                                      type: object
                                      properties:
                                        matchExpressions:
                                          description: Requirements on the labels of a node.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label or field.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                  - Gt
                                                  - Lt
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                        matchFields:
                                          description: Requirements on the fields of a node, such as metadata.name.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label or field.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                  - Gt
                                                  - Lt
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                      description: The nodes that are preferred.
                                  required:
                                    - weight
                                    - preference
                          podAffinity:
                            description: Other pods that they should run beside.
                            type: object
                            properties:
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: Must be met for a pod to be scheduled.
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  properties:
                                    labelSelector:
                                      description: Selects the pods that the rule is about.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels that must have these values.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            maxLength: 4096
                                          maxProperties: 64
                                        matchExpressions:
                                          description: Further requirements; all must be met.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                    matchLabelKeys:
                                      description: Label keys for which only pods with the same value as this pod count.
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 317
                                    mismatchLabelKeys:
                                      description: Label keys for which only pods with another value than this pod count.
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 317
                                    namespaces:
                                      description: "The namespaces of those pods. Default: this one."
                                      maxItems: 64
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 63
                                    namespaceSelector:
                                      description: Selects further namespaces by their labels.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels that must have these values.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            maxLength: 4096
                                          maxProperties: 64
                                        matchExpressions:
                                          description: Further requirements; all must be met.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                    topologyKey:
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                      description: The node label that defines "the same place", such as kubernetes.io/hostname.
                                  required:
                                    - topologyKey
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Is met where possible.
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  properties:
                                    weight:
                                      type: integer
                                      minimum: 1
                                      maximum: 100
                                      description: How much the preference counts, 1 to 100.
                                    podAffinityTerm:
                                      type: object
                                      properties:
                                        labelSelector:
                                          description: Selects the pods that the rule is about.
                                          type: object
                                          properties:
                                            matchLabels:
                                              description: Labels that must have these values.
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              description: Further requirements; all must be met.
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                    description: The key of the label.
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                    description: How the key relates to values.
                                                  values:
                                                    description: The values; none for Exists and DoesNotExist.
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        matchLabelKeys:
                                          description: Label keys for which only pods with the same value as this pod count.
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        mismatchLabelKeys:
                                          description: Label keys for which only pods with another value than this pod count.
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        namespaces:
                                          description: "The namespaces of those pods. Default: this one."
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 63
                                        namespaceSelector:
                                          description: Selects further namespaces by their labels.
                                          type: object
                                          properties:
                                            matchLabels:
                                              description: Labels that must have these values.
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              description: Further requirements; all must be met.
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                    description: The key of the label.
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                    description: How the key relates to values.
                                                  values:
                                                    description: The values; none for Exists and DoesNotExist.
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        topologyKey:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: The node label that defines "the same place", such as kubernetes.io/hostname.
                                      required:
                                        - topologyKey
                                      description: The preference.
                                  required:
                                    - weight
                                    - podAffinityTerm
                          podAntiAffinity:
                            description: Other pods that they should not run beside.
                            type: object
                            properties:
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: Must be met for a pod to be scheduled.
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  properties:
                                    labelSelector:
                                      description: Selects the pods that the rule is about.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels that must have these values.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            maxLength: 4096
                                          maxProperties: 64
                                        matchExpressions:
                                          description: Further requirements; all must be met.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                    matchLabelKeys:
                                      description: Label keys for which only pods with the same value as this pod count.
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 317
                                    mismatchLabelKeys:
                                      description: Label keys for which only pods with another value than this pod count.
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 317
                                    namespaces:
                                      description: "The namespaces of those pods. Default: this one."
                                      maxItems: 64
                                      type: array
                                      items:
                                        type: string
                                        maxLength: 63
                                    namespaceSelector:
                                      description: Selects further namespaces by their labels.
                                      type: object
                                      properties:
                                        matchLabels:
                                          description: Labels that must have these values.
                                          type: object
                                          additionalProperties:
                                            type: string
                                            maxLength: 4096
                                          maxProperties: 64
                                        matchExpressions:
                                          description: Further requirements; all must be met.
                                          maxItems: 32
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              key:
                                                type: string
                                                maxLength: 317
                                                description: The key of the label.
                                              operator:
                                                type: string
                                                enum:
                                                  - In
                                                  - NotIn
                                                  - Exists
                                                  - DoesNotExist
                                                description: How the key relates to values.
                                              values:
                                                description: The values; none for Exists and DoesNotExist.
                                                maxItems: 64
                                                type: array
                                                items:
                                                  type: string
                                                  maxLength: 256
                                            required:
                                              - key
                                              - operator
                                    topologyKey:
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                      description: The node label that defines "the same place", such as kubernetes.io/hostname.
                                  required:
                                    - topologyKey
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Is met where possible.
                                maxItems: 16
                                type: array
                                items:
                                  type: object
                                  properties:
                                    weight:
                                      type: integer
                                      minimum: 1
                                      maximum: 100
                                      description: How much the preference counts, 1 to 100.
                                    podAffinityTerm:
                                      type: object
                                      properties:
                                        labelSelector:
                                          description: Selects the pods that the rule is about.
                                          type: object
                                          properties:
                                            matchLabels:
                                              description: Labels that must have these values.
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              description: Further requirements; all must be met.
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                    description: The key of the label.
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                    description: How the key relates to values.
                                                  values:
                                                    description: The values; none for Exists and DoesNotExist.
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        matchLabelKeys:
                                          description: Label keys for which only pods with the same value as this pod count.
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        mismatchLabelKeys:
                                          description: Label keys for which only pods with another value than this pod count.
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        namespaces:
                                          description: "The namespaces of those pods. Default: this one."
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 63
                                        namespaceSelector:
                                          description: Selects further namespaces by their labels.
                                          type: object
                                          properties:
                                            matchLabels:
                                              description: Labels that must have these values.
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              description: Further requirements; all must be met.
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                    description: The key of the label.
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                    description: How the key relates to values.
                                                  values:
                                                    description: The values; none for Exists and DoesNotExist.
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        topologyKey:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: The node label that defines "the same place", such as kubernetes.io/hostname.
                                      required:
                                        - topologyKey
                                      description: The preference.
                                  required:
                                    - weight
                                    - podAffinityTerm
                      topologySpreadConstraints:
                        x-kubernetes-validations:
                          - rule: self.all(a, self.exists_one(b, a.topologyKey == b.topologyKey && a.whenUnsatisfiable == b.whenUnsatisfiable))
                            message: "scheduling.topologySpreadConstraints must not have the same topologyKey and whenUnsatisfiable twice: remove one of the two"
                        description: How members are spread. By default over zones and nodes, where possible.
                        maxItems: 8
                        type: array
                        items:
                          type: object
                          properties:
                            maxSkew:
                              type: integer
                              minimum: 1
                              description: By how many pods two domains may differ.
                            topologyKey:
                              type: string
                              minLength: 1
                              maxLength: 317
                              description: The node label whose values are the domains, such as topology.kubernetes.io/zone.
                            whenUnsatisfiable:
                              type: string
                              enum:
                                - DoNotSchedule
                                - ScheduleAnyway
                              description: What happens to a pod that would exceed maxSkew.
                            labelSelector:
                              description: Selects the pods that are counted.
                              type: object
                              properties:
                                matchLabels:
                                  description: Labels that must have these values.
                                  type: object
                                  additionalProperties:
                                    type: string
                                    maxLength: 4096
                                  maxProperties: 64
                                matchExpressions:
                                  description: Further requirements; all must be met.
                                  maxItems: 32
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      key:
                                        type: string
                                        maxLength: 317
                                        description: The key of the label.
                                      operator:
                                        type: string
                                        enum:
                                          - In
                                          - NotIn
                                          - Exists
                                          - DoesNotExist
                                        description: How the key relates to values.
                                      values:
                                        description: The values; none for Exists and DoesNotExist.
                                        maxItems: 64
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 256
                                    required:
                                      - key
                                      - operator
                            matchLabelKeys:
                              description: Label keys for which only pods with the same value as this pod are counted.
                              maxItems: 16
                              type: array
                              items:
                                type: string
                                maxLength: 317
                            minDomains:
                              description: The least number of domains, for DoNotSchedule.
                              type: integer
                              minimum: 1
                            nodeAffinityPolicy:
                              description: "Whether nodes that affinity and nodeSelector exclude count. Default: Honor, they do not."
                              type: string
                              enum:
                                - Honor
                                - Ignore
                            nodeTaintsPolicy:
                              description: "Whether nodes with taints that are not tolerated count. Default: Ignore, they do."
                              type: string
                              enum:
                                - Honor
                                - Ignore
                          required:
                            - maxSkew
                            - topologyKey
                            - whenUnsatisfiable
                      priorityClassName:
                        description: The PriorityClass of the pods.
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: scheduling.priorityClassName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                  placement:
                    description: Where the leader and the clients should be.
                    type: object
                    properties:
                      leaderZones:
                        description: Values of the node label topology.kubernetes.io/zone, the best first. The operator moves the leadership to a healthy voter in the best zone that has one.
                        maxItems: 16
                        type: array
                        items:
                          type: string
                          minLength: 1
                          maxLength: 63
                      keepClientsInZone:
                        description: The client Service prefers the members in the zone of the client. Needs Kubernetes 1.31 or newer.
                        type: boolean
                      balanceSessions:
                        description: "After a member has started, members with too many clients disconnect a few at a time. The sessions continue. Default: true."
                        type: boolean
                  maintenanceWindow:
                    description: "When an upgrade of the operator may begin to restart the members. Changes of the manifest and repairs do not wait. Default: at once."
                    type: object
                    properties:
                      days:
                        description: "The days on which it opens. Default: every day."
                        minItems: 1
                        maxItems: 7
                        type: array
                        items:
                          type: string
                          enum:
                            - Mon
                            - Tue
                            - Wed
                            - Thu
                            - Fri
                            - Sat
                            - Sun
                      start:
                        type: string
                        maxLength: 5
                        pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                        description: When it opens, such as "02:30".
                      durationMinutes:
                        default: 120
                        description: "How long it stays open. Default: 120."
                        type: integer
                        minimum: 15
                        maximum: 1440
                      timeZone:
                        default: Etc/UTC
                        description: "The time zone of days and start. Default: Etc/UTC."
                        x-kubernetes-validations:
                          - rule: self.matches('^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+)*$') && self != 'Local'
                            message: maintenanceWindow.timeZone must be a name of the IANA database such as Europe/Berlin or Etc/UTC, and no offset
                          - rule: self == 'Etc/UTC' || timestamp('2000-01-01T00:00:00Z').getHours(self) >= 0
                            message: maintenanceWindow.timeZone must be a name of the IANA database such as Europe/Berlin or Etc/UTC
                        type: string
                        maxLength: 64
                    required:
                      - start
                  replacement:
                    description: "If set, a new member takes the place of one whose node or volume has failed, until that one works again. Default: the operator waits for a person."
                    type: object
                    properties:
                      afterSeconds:
                        default: 300
                        description: "For how long a member's pod is not ready before the member is replaced. Default: 300."
                        x-kubernetes-validations:
                          - rule: self >= 10
                            message: "replacement.afterSeconds must be 10 or more: an election or a restart takes some seconds"
                        type: integer
                      perDayMax:
                        default: 3
                        description: "How many replacements the operator starts by itself within 24 hours. Default: 3."
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 24
                            message: replacement.perDayMax must be between 1 and 24
                        type: integer
                  podLabels:
                    description: Additional labels of the pods.
                    type: object
                    additionalProperties:
                      type: string
                      maxLength: 63
                    maxProperties: 32
                    x-kubernetes-validations:
                      - rule: self.all(key, !key.startsWith('zabkeeper.dev/') && !key.startsWith('app.kubernetes.io/'))
                        message: "keys that begin with zabkeeper.dev/ or app.kubernetes.io/ belong to the operator: choose another prefix"
                      - rule: self.all(key, !(key in ['controller-revision-hash', 'pod-template-hash']) && !key.startsWith('statefulset.kubernetes.io/') && !key.startsWith('apps.kubernetes.io/'))
                        message: "podLabels must not have keys that Kubernetes gives each pod itself (controller-revision-hash, statefulset.kubernetes.io/..., apps.kubernetes.io/...): choose another key"
                      - rule: self.all(key, self[key].matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$'))
                        message: "podLabels: the value of a label must have only letters, digits, '-', '_' and '.', and begin and end with a letter or digit"
                      - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        message: "podLabels: the key of a label must be a name of 63 characters or fewer, such as team, or example.com/team"
                  podAnnotations:
                    description: Additional annotations of the pods.
                    x-kubernetes-validations:
                      - rule: self.all(key, !key.startsWith('zabkeeper.dev/') && !key.startsWith('app.kubernetes.io/'))
                        message: "keys that begin with zabkeeper.dev/ or app.kubernetes.io/ belong to the operator: choose another prefix"
                      - rule: "!('kubectl.kubernetes.io/restartedAt' in self)"
                        message: "podAnnotations must not have kubectl.kubernetes.io/restartedAt: it would undo kubectl rollout restart; annotate the CoordinationCluster with zabkeeper.dev/restarted-at instead"
                      - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                        message: "podAnnotations: a key must be a name of 63 characters or fewer, such as team, or example.com/team"
                    type: object
                    additionalProperties:
                      type: string
                      maxLength: 4096
                    maxProperties: 64
                  env:
                    description: Additional environment variables of the server, such as LOG_LEVEL.
                    maxItems: 64
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 128
                          pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                          description: The name of the variable.
                        value:
                          description: Its value.
                          type: string
                          maxLength: 32768
                        valueFrom:
                          description: Where its value comes from.
                          type: object
                          properties:
                            secretKeyRef:
                              description: A key of a Secret.
                              type: object
                              properties:
                                name:
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                  description: The name of the object, in this namespace.
                                key:
                                  type: string
                                  maxLength: 253
                                  description: The key.
                                optional:
                                  description: The pod also starts if it does not exist.
                                  type: boolean
                              required:
                                - name
                                - key
                            configMapKeyRef:
                              description: A key of a ConfigMap.
                              type: object
                              properties:
                                name:
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                  description: The name of the object, in this namespace.
                                key:
                                  type: string
                                  maxLength: 253
                                  description: The key.
                                optional:
                                  description: The pod also starts if it does not exist.
                                  type: boolean
                              required:
                                - name
                                - key
                            fieldRef:
                              description: A field of the pod.
                              type: object
                              properties:
                                fieldPath:
                                  type: string
                                  maxLength: 512
                                  description: Its path, such as status.podIP.
                              required:
                                - fieldPath
                          x-kubernetes-validations:
                            - rule: "[has(self.secretKeyRef), has(self.configMapKeyRef), has(self.fieldRef)].filter(isSet, isSet).size() == 1"
                              message: valueFrom must have exactly one of secretKeyRef (a Secret), configMapKeyRef (a ConfigMap) and fieldRef (a field of the pod)
                      required:
                        - name
                      x-kubernetes-validations:
                        - rule: "!has(self.value) || !has(self.valueFrom)"
                          message: "a variable must not have both value and valueFrom: remove one"
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - name
                    x-kubernetes-validations:
                      - rule: self.all(one, one.name != 'POD_UID' && !one.name.startsWith('ZABKEEPER_') && !one.name.startsWith('ZABCTL_'))
                        message: "env must not set POD_UID, ZABKEEPER_* or ZABCTL_*: they belong to the operator"
                      - rule: self.all(one, one.name != 'LOG_LEVEL' || has(one.value) && one.value in ['debug', 'info', 'warn', 'error'])
                        message: "env: the value of LOG_LEVEL must be debug, info, warn or error"
                  volumes:
                    description: Additional volumes of the pods.
                    maxItems: 16
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 57
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          description: The name for volumeMounts. In the pod it has the prefix extra-.
                        configMap:
                          description: A ConfigMap.
                          type: object
                          properties:
                            name:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              description: The name of the object, in this namespace.
                            items:
                              description: "The keys to mount. Default: all."
                              maxItems: 64
                              type: array
                              items:
                                type: object
                                properties:
                                  key:
                                    type: string
                                    maxLength: 253
                                    description: The key.
                                  path:
                                    type: string
                                    maxLength: 256
                                    description: The name of its file.
                                required:
                                  - key
                                  - path
                            defaultMode:
                              description: The permissions of the files.
                              type: integer
                              minimum: 0
                              maximum: 511
                            optional:
                              description: The pod also starts if it does not exist.
                              type: boolean
                          required:
                            - name
                        secret:
                          description: A Secret.
                          type: object
                          properties:
                            secretName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              description: The name of the object, in this namespace.
                            items:
                              description: "The keys to mount. Default: all."
                              maxItems: 64
                              type: array
                              items:
                                type: object
                                properties:
                                  key:
                                    type: string
                                    maxLength: 253
                                    description: The key.
                                  path:
                                    type: string
                                    maxLength: 256
                                    description: The name of its file.
                                required:
                                  - key
                                  - path
                            defaultMode:
                              description: The permissions of the files.
                              type: integer
                              minimum: 0
                              maximum: 511
                            optional:
                              description: The pod also starts if it does not exist.
                              type: boolean
                          required:
                            - secretName
                        emptyDir:
                          description: A directory that lasts as long as the pod.
                          type: object
                          properties:
                            medium:
                              description: Memory for a tmpfs.
                              type: string
                              enum:
                                - ""
                                - Memory
                            sizeLimit:
                              description: Its maximum size.
                              x-kubernetes-int-or-string: true
                        persistentVolumeClaim:
                          description: A claim that all members share.
                          type: object
                          properties:
                            claimName:
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              description: The name of the object, in this namespace.
                            readOnly:
                              description: Mounts it read-only.
                              type: boolean
                          required:
                            - claimName
                      required:
                        - name
                      x-kubernetes-validations:
                        - rule: "[has(self.configMap), has(self.secret), has(self.emptyDir), has(self.persistentVolumeClaim)].filter(isSet, isSet).size() == 1"
                          message: a volume must have exactly one of configMap (a ConfigMap), secret (a Secret), emptyDir (a temporary directory) and persistentVolumeClaim (a claim)
                        - rule: self.name != 'data'
                          message: "a volume must not be named data, which is the volume of the member: choose another name"
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - name
                  volumeMounts:
                    description: Additional mounts of the server, preferably below /mnt.
                    maxItems: 16
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 57
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          description: A volume of spec.volumes, or data for the volume of the member.
                        mountPath:
                          type: string
                          maxLength: 256
                          pattern: ^\/[^:]+$
                          description: The absolute path in the container.
                        subPath:
                          description: Mounts only this path of the volume.
                          type: string
                          maxLength: 256
                        readOnly:
                          description: Mounts it read-only.
                          type: boolean
                      required:
                        - name
                        - mountPath
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - mountPath
                    x-kubernetes-validations:
                      - rule: self.all(one, !one.mountPath.matches('^/(data|txnlog|etc/zabkeeper[^/]*)(/|$)|//|/[.][.]?(/|$)'))
                        message: "volumeMounts must be plain paths outside /data, /txnlog and /etc/zabkeeper*, which belong to the operator: use one below /mnt"
                  sidecars:
                    description: Containers that run beside the server. A member is ready only while they run.
                    maxItems: 8
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 57
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          description: The name of the container.
                        image:
                          type: string
                          maxLength: 512
                          pattern: ^\S+$
                          description: Its image.
                        imagePullPolicy:
                          description: When a node pulls the image.
                          type: string
                          enum:
                            - Always
                            - IfNotPresent
                            - Never
                        command:
                          description: Replaces the entrypoint of the image.
                          maxItems: 64
                          type: array
                          items:
                            type: string
                            maxLength: 32768
                        args:
                          description: The arguments.
                          maxItems: 64
                          type: array
                          items:
                            type: string
                            maxLength: 32768
                        workingDir:
                          description: The working directory.
                          type: string
                          maxLength: 256
                        env:
                          description: Environment variables.
                          maxItems: 64
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 128
                                pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                description: The name of the variable.
                              value:
                                description: Its value.
                                type: string
                                maxLength: 32768
                              valueFrom:
                                description: Where its value comes from.
                                type: object
                                properties:
                                  secretKeyRef:
                                    description: A key of a Secret.
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                        description: The name of the object, in this namespace.
                                      key:
                                        type: string
                                        maxLength: 253
                                        description: The key.
                                      optional:
                                        description: The pod also starts if it does not exist.
                                        type: boolean
                                    required:
                                      - name
                                      - key
                                  configMapKeyRef:
                                    description: A key of a ConfigMap.
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                        description: The name of the object, in this namespace.
                                      key:
                                        type: string
                                        maxLength: 253
                                        description: The key.
                                      optional:
                                        description: The pod also starts if it does not exist.
                                        type: boolean
                                    required:
                                      - name
                                      - key
                                  fieldRef:
                                    description: A field of the pod.
                                    type: object
                                    properties:
                                      fieldPath:
                                        type: string
                                        maxLength: 512
                                        description: Its path, such as status.podIP.
                                    required:
                                      - fieldPath
                                x-kubernetes-validations:
                                  - rule: "[has(self.secretKeyRef), has(self.configMapKeyRef), has(self.fieldRef)].filter(isSet, isSet).size() == 1"
                                    message: valueFrom must have exactly one of secretKeyRef (a Secret), configMapKeyRef (a ConfigMap) and fieldRef (a field of the pod)
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!has(self.value) || !has(self.valueFrom)"
                                message: "a variable must not have both value and valueFrom: remove one"
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        volumeMounts:
                          description: The volumes to mount.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 57
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: A volume of spec.volumes, or data for the volume of the member.
                              mountPath:
                                type: string
                                maxLength: 256
                                pattern: ^\/[^:]+$
                                description: The absolute path in the container.
                              subPath:
                                description: Mounts only this path of the volume.
                                type: string
                                maxLength: 256
                              readOnly:
                                description: Mounts it read-only.
                                type: boolean
                            required:
                              - name
                              - mountPath
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - mountPath
                        ports:
                          description: The ports on which it listens. Open them with a NetworkPolicy of your own.
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                description: The name of the port.
                                type: string
                                maxLength: 15
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              containerPort:
                                type: integer
                                minimum: 1
                                maximum: 65535
                                description: Its number.
                              protocol:
                                description: Its protocol.
                                type: string
                                enum:
                                  - TCP
                                  - UDP
                            required:
                              - containerPort
                        resources:
                          description: CPU and memory.
                          type: object
                          properties:
                            requests:
                              description: What a node must have free.
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: What it may use at most.
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        securityContext:
                          description: Its user and file system. It never has capabilities or privileges.
                          type: object
                          properties:
                            runAsUser:
                              description: "Its user. Default: that of the pod."
                              type: integer
                              minimum: 1
                              maximum: 2147483647
                            readOnlyRootFilesystem:
                              description: "Whether the files of the image are read-only. Default: true."
                              type: boolean
                      required:
                        - name
                        - image
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - name
                    x-kubernetes-validations:
                      - rule: self.all(one, !(one.name in ['server', 'restore']))
                        message: "the containers server and restore belong to the operator: choose another name"
                  initContainers:
                    description: Containers that run one after the other before the server starts.
                    maxItems: 8
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          maxLength: 57
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          description: The name of the container.
                        image:
                          type: string
                          maxLength: 512
                          pattern: ^\S+$
                          description: Its image.
                        imagePullPolicy:
                          description: When a node pulls the image.
                          type: string
                          enum:
                            - Always
                            - IfNotPresent
                            - Never
                        command:
                          description: Replaces the entrypoint of the image.
                          maxItems: 64
                          type: array
                          items:
                            type: string
                            maxLength: 32768
                        args:
                          description: The arguments.
                          maxItems: 64
                          type: array
                          items:
                            type: string
                            maxLength: 32768
                        workingDir:
                          description: The working directory.
                          type: string
                          maxLength: 256
                        env:
                          description: Environment variables.
                          maxItems: 64
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 128
                                pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                description: The name of the variable.
                              value:
                                description: Its value.
                                type: string
                                maxLength: 32768
                              valueFrom:
                                description: Where its value comes from.
                                type: object
                                properties:
                                  secretKeyRef:
                                    description: A key of a Secret.
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                        description: The name of the object, in this namespace.
                                      key:
                                        type: string
                                        maxLength: 253
                                        description: The key.
                                      optional:
                                        description: The pod also starts if it does not exist.
                                        type: boolean
                                    required:
                                      - name
                                      - key
                                  configMapKeyRef:
                                    description: A key of a ConfigMap.
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                        description: The name of the object, in this namespace.
                                      key:
                                        type: string
                                        maxLength: 253
                                        description: The key.
                                      optional:
                                        description: The pod also starts if it does not exist.
                                        type: boolean
                                    required:
                                      - name
                                      - key
                                  fieldRef:
                                    description: A field of the pod.
                                    type: object
                                    properties:
                                      fieldPath:
                                        type: string
                                        maxLength: 512
                                        description: Its path, such as status.podIP.
                                    required:
                                      - fieldPath
                                x-kubernetes-validations:
                                  - rule: "[has(self.secretKeyRef), has(self.configMapKeyRef), has(self.fieldRef)].filter(isSet, isSet).size() == 1"
                                    message: valueFrom must have exactly one of secretKeyRef (a Secret), configMapKeyRef (a ConfigMap) and fieldRef (a field of the pod)
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!has(self.value) || !has(self.valueFrom)"
                                message: "a variable must not have both value and valueFrom: remove one"
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                        volumeMounts:
                          description: The volumes to mount.
                          maxItems: 16
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 57
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: A volume of spec.volumes, or data for the volume of the member.
                              mountPath:
                                type: string
                                maxLength: 256
                                pattern: ^\/[^:]+$
                                description: The absolute path in the container.
                              subPath:
                                description: Mounts only this path of the volume.
                                type: string
                                maxLength: 256
                              readOnly:
                                description: Mounts it read-only.
                                type: boolean
                            required:
                              - name
                              - mountPath
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - mountPath
                        ports:
                          description: The ports on which it listens. Open them with a NetworkPolicy of your own.
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                description: The name of the port.
                                type: string
                                maxLength: 15
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              containerPort:
                                type: integer
                                minimum: 1
                                maximum: 65535
                                description: Its number.
                              protocol:
                                description: Its protocol.
                                type: string
                                enum:
                                  - TCP
                                  - UDP
                            required:
                              - containerPort
                        resources:
                          description: CPU and memory.
                          type: object
                          properties:
                            requests:
                              description: What a node must have free.
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                            limits:
                              description: What it may use at most.
                              type: object
                              additionalProperties:
                                x-kubernetes-int-or-string: true
                        securityContext:
                          description: Its user and file system. It never has capabilities or privileges.
                          type: object
                          properties:
                            runAsUser:
                              description: "Its user. Default: that of the pod."
                              type: integer
                              minimum: 1
                              maximum: 2147483647
                            readOnlyRootFilesystem:
                              description: "Whether the files of the image are read-only. Default: true."
                              type: boolean
                      required:
                        - name
                        - image
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - name
                    x-kubernetes-validations:
                      - rule: self.all(one, !(one.name in ['server', 'restore']))
                        message: "the containers server and restore belong to the operator: choose another name"
                  serviceAccount:
                    description: "The ServiceAccount of the members. Default: the namespace's default, without its token."
                    type: object
                    properties:
                      name:
                        description: "An existing ServiceAccount. Default: the operator creates NAME-member."
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: serviceAccount.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                      annotations:
                        description: Annotations of the ServiceAccount that the operator creates, such as a cloud identity.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 4096
                        maxProperties: 64
                      automountToken:
                        default: false
                        description: "Mounts its token in all containers. The server does not need it. Default: false."
                        type: boolean
                    x-kubernetes-validations:
                      - rule: "!has(self.name) || !has(self.annotations)"
                        message: "serviceAccount must not have both name and annotations: annotate the existing ServiceAccount yourself, or remove name"
                  podSecurityContext:
                    description: Overrides single fields of the security context of members and Jobs. User and groups are 65532 by default; on OpenShift, the namespace assigns them.
                    type: object
                    properties:
                      runAsUser:
                        description: The user of the containers; not root.
                        type: integer
                        minimum: 1
                        maximum: 2147483647
                      runAsGroup:
                        description: Their primary group.
                        type: integer
                        minimum: 0
                        maximum: 2147483647
                      fsGroup:
                        description: The group that owns the volumes.
                        type: integer
                        minimum: 0
                        maximum: 2147483647
                      fsGroupChangePolicy:
                        description: "When Kubernetes gives the files to fsGroup. Default: Always if runAsUser is set, otherwise OnRootMismatch."
                        type: string
                        enum:
                          - OnRootMismatch
                          - Always
                      supplementalGroups:
                        description: Further groups.
                        maxItems: 32
                        type: array
                        items:
                          type: integer
                          minimum: 0
                          maximum: 2147483647
                      runAsNonRoot:
                        description: Always true.
                        x-kubernetes-validations:
                          - rule: self
                            message: "podSecurityContext.runAsNonRoot must be true: no container of a member runs as root"
                        type: boolean
                      seLinuxOptions:
                        description: The SELinux context.
                        type: object
                        properties:
                          level:
                            type: string
                            maxLength: 256
                            description: The level, such as s0:c26,c5.
                        required:
                          - level
                      seccompProfile:
                        description: "The seccomp profile. Default: RuntimeDefault."
                        type: object
                        properties:
                          type:
                            type: string
                            enum:
                              - RuntimeDefault
                              - Localhost
                            description: The kind of profile.
                          localhostProfile:
                            description: The file of the profile, for Localhost.
                            type: string
                            maxLength: 256
                        required:
                          - type
                  jobs:
                    description: The pods of the Jobs that take, check and remove snapshots. They also have imagePullSecrets and podSecurityContext.
                    type: object
                    properties:
                      podLabels:
                        description: Additional labels of the pods. They do not replace the operator's.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 4096
                        maxProperties: 64
                      podAnnotations:
                        description: Annotations of the pods.
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 4096
                        maxProperties: 64
                      resources:
                        description: CPU and memory of each pod. An amount that is not set keeps its default.
                        type: object
                        properties:
                          requests:
                            description: "Default: cpu 50m, memory 128Mi."
                            type: object
                            properties:
                              cpu:
                                description: Such as 500m or 2.
                                x-kubernetes-int-or-string: true
                              memory:
                                description: Such as 512Mi or 2Gi.
                                x-kubernetes-int-or-string: true
                          limits:
                            description: "Default: memory 512Mi."
                            type: object
                            properties:
                              cpu:
                                description: Such as 500m or 2.
                                x-kubernetes-int-or-string: true
                              memory:
                                description: Such as 512Mi or 2Gi.
                                x-kubernetes-int-or-string: true
                      scheduling:
                        description: Where the pods may run. See spec.scheduling for its fields.
                        type: object
                        properties:
                          nodeSelector:
                            description: "Labels that a node must have. Default: those of the members; {} for none."
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 63
                            maxProperties: 32
                            x-kubernetes-validations:
                              - rule: self.all(key, self[key].matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$'))
                                message: "jobs.scheduling.nodeSelector: the value of a label must have only letters, digits, '-', '_' and '.', and begin and end with a letter or digit"
                              - rule: self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                                message: "jobs.scheduling.nodeSelector: the key of a label must be a name of 63 characters or fewer, such as team, or example.com/team"
                          tolerations:
                            description: "Taints of nodes that the pods tolerate. Default: those of the members; [] for none."
                            maxItems: 32
                            type: array
                            items:
                              type: object
                              properties:
                                key:
                                  type: string
                                  maxLength: 317
                                operator:
                                  type: string
                                  enum:
                                    - Exists
                                    - Equal
                                    - Lt
                                    - Gt
                                value:
                                  type: string
                                  maxLength: 256
                                effect:
                                  type: string
                                  enum:
                                    - NoSchedule
                                    - PreferNoSchedule
                                    - NoExecute
                                tolerationSeconds:
                                  type: integer
                              x-kubernetes-validations:
                                - rule: "!has(self.operator) || self.operator != 'Exists' || !has(self.value) || self.value == ''"
                                  message: "a toleration with operator Exists must have no value: remove the value, or write operator: Equal"
                                - rule: has(self.key) && self.key != '' || has(self.operator) && self.operator == 'Exists'
                                  message: "a toleration without a key tolerates everything, and must say so with operator: Exists"
                                - rule: "!has(self.tolerationSeconds) || has(self.effect) && self.effect == 'NoExecute'"
                                  message: "tolerationSeconds has a meaning with effect: NoExecute only: set that, or remove tolerationSeconds"
                          affinity:
                            description: Rules for nodes and other pods.
                            type: object
                            properties:
                              nodeAffinity:
                                type: object
                                properties:
                                  requiredDuringSchedulingIgnoredDuringExecution:
                                    type: object
                                    properties:
                                      nodeSelectorTerms:
                                        minItems: 1
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            matchExpressions:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                      - Gt
                                                      - Lt
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                            matchFields:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                      - Gt
                                                      - Lt
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                    required:
                                      - nodeSelectorTerms
                                  preferredDuringSchedulingIgnoredDuringExecution:
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        weight:
                                          type: integer
                                          minimum: 1
                                          maximum: 100
                                        preference:
                                          type: object
                                          properties:
                                            matchExpressions:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                      - Gt
                                                      - Lt
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                            matchFields:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                      - Gt
                                                      - Lt
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                      required:
                                        - weight
                                        - preference
                              podAffinity:
                                type: object
                                properties:
                                  requiredDuringSchedulingIgnoredDuringExecution:
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        labelSelector:
                                          type: object
                                          properties:
                                            matchLabels:
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        matchLabelKeys:
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        mismatchLabelKeys:
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        namespaces:
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 63
                                        namespaceSelector:
                                          type: object
                                          properties:
                                            matchLabels:
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        topologyKey:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                      required:
                                        - topologyKey
                                  preferredDuringSchedulingIgnoredDuringExecution:
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        weight:
                                          type: integer
                                          minimum: 1
                                          maximum: 100
                                        podAffinityTerm:
                                          type: object
                                          properties:
                                            labelSelector:
                                              type: object
                                              properties:
                                                matchLabels:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 4096
                                                  maxProperties: 64
                                                matchExpressions:
                                                  maxItems: 32
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        maxLength: 317
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                      values:
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 256
                                                    required:
                                                      - key
                                                      - operator
                                            matchLabelKeys:
                                              maxItems: 16
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 317
                                            mismatchLabelKeys:
                                              maxItems: 16
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 317
                                            namespaces:
                                              maxItems: 64
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 63
                                            namespaceSelector:
                                              type: object
                                              properties:
                                                matchLabels:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 4096
                                                  maxProperties: 64
                                                matchExpressions:
                                                  maxItems: 32
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        maxLength: 317
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                      values:
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 256
                                                    required:
                                                      - key
                                                      - operator
                                            topologyKey:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                          required:
                                            - topologyKey
                                      required:
                                        - weight
                                        - podAffinityTerm
                              podAntiAffinity:
                                type: object
                                properties:
                                  requiredDuringSchedulingIgnoredDuringExecution:
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        labelSelector:
                                          type: object
                                          properties:
                                            matchLabels:
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        matchLabelKeys:
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        mismatchLabelKeys:
                                          maxItems: 16
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 317
                                        namespaces:
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 63
                                        namespaceSelector:
                                          type: object
                                          properties:
                                            matchLabels:
                                              type: object
                                              additionalProperties:
                                                type: string
                                                maxLength: 4096
                                              maxProperties: 64
                                            matchExpressions:
                                              maxItems: 32
                                              type: array
                                              items:
                                                type: object
                                                properties:
                                                  key:
                                                    type: string
                                                    maxLength: 317
                                                  operator:
                                                    type: string
                                                    enum:
                                                      - In
                                                      - NotIn
                                                      - Exists
                                                      - DoesNotExist
                                                  values:
                                                    maxItems: 64
                                                    type: array
                                                    items:
                                                      type: string
                                                      maxLength: 256
                                                required:
                                                  - key
                                                  - operator
                                        topologyKey:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                      required:
                                        - topologyKey
                                  preferredDuringSchedulingIgnoredDuringExecution:
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        weight:
                                          type: integer
                                          minimum: 1
                                          maximum: 100
                                        podAffinityTerm:
                                          type: object
                                          properties:
                                            labelSelector:
                                              type: object
                                              properties:
                                                matchLabels:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 4096
                                                  maxProperties: 64
                                                matchExpressions:
                                                  maxItems: 32
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        maxLength: 317
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                      values:
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 256
                                                    required:
                                                      - key
                                                      - operator
                                            matchLabelKeys:
                                              maxItems: 16
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 317
                                            mismatchLabelKeys:
                                              maxItems: 16
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 317
                                            namespaces:
                                              maxItems: 64
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 63
                                            namespaceSelector:
                                              type: object
                                              properties:
                                                matchLabels:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 4096
                                                  maxProperties: 64
                                                matchExpressions:
                                                  maxItems: 32
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        maxLength: 317
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                      values:
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 256
                                                    required:
                                                      - key
                                                      - operator
                                            topologyKey:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                          required:
                                            - topologyKey
                                      required:
                                        - weight
                                        - podAffinityTerm
                          topologySpreadConstraints:
                            x-kubernetes-validations:
                              - rule: self.all(a, self.exists_one(b, a.topologyKey == b.topologyKey && a.whenUnsatisfiable == b.whenUnsatisfiable))
                                message: "jobs.scheduling.topologySpreadConstraints must not have the same topologyKey and whenUnsatisfiable twice: remove one of the two"
                            description: How the pods are spread.
                            maxItems: 8
                            type: array
                            items:
                              type: object
                              properties:
                                maxSkew:
                                  type: integer
                                  minimum: 1
                                topologyKey:
                                  type: string
                                  minLength: 1
                                  maxLength: 317
                                whenUnsatisfiable:
                                  type: string
                                  enum:
                                    - DoNotSchedule
                                    - ScheduleAnyway
                                labelSelector:
                                  type: object
                                  properties:
                                    matchLabels:
                                      type: object
                                      additionalProperties:
                                        type: string
                                        maxLength: 4096
                                      maxProperties: 64
                                    matchExpressions:
                                      maxItems: 32
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          key:
                                            type: string
                                            maxLength: 317
                                          operator:
                                            type: string
                                            enum:
                                              - In
                                              - NotIn
                                              - Exists
                                              - DoesNotExist
                                          values:
                                            maxItems: 64
                                            type: array
                                            items:
                                              type: string
                                              maxLength: 256
                                        required:
                                          - key
                                          - operator
                                matchLabelKeys:
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: string
                                    maxLength: 317
                                minDomains:
                                  type: integer
                                  minimum: 1
                                nodeAffinityPolicy:
                                  type: string
                                  enum:
                                    - Honor
                                    - Ignore
                                nodeTaintsPolicy:
                                  type: string
                                  enum:
                                    - Honor
                                    - Ignore
                              required:
                                - maxSkew
                                - topologyKey
                                - whenUnsatisfiable
                          priorityClassName:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: jobs.scheduling.priorityClassName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                      httpsProxy:
                        description: The variable HTTPS_PROXY, such as http://proxy.example:3128. Members have it too while they restore a snapshot.
                        type: string
                        maxLength: 256
                      noProxy:
                        description: "The variable NO_PROXY: hosts that are reached directly, separated by commas."
                        type: string
                        maxLength: 4096
                  clusterDomain:
                    description: "The DNS domain of the Kubernetes cluster. It is part of the addresses of the members, and cannot be changed once the ensemble is formed. Default: that of the pod of the operator, which status.clusterDomain shows."
                    x-kubernetes-validations:
                      - rule: self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$')
                        message: clusterDomain must be a DNS domain such as cluster.local
                      - rule: size(self) <= 84
                        message: "clusterDomain must have 84 characters or fewer: the addresses of members end with it, and DNS has no names of more than 253"
                    type: string
                    maxLength: 200
                  hibernated:
                    default: false
                    description: "While true, no member runs; volumes, Services and configuration stay. When it is false again, the members continue with their data. Default: false."
                    type: boolean
                  paused:
                    default: false
                    description: "While true, the operator observes this cluster and changes nothing. Default: false."
                    type: boolean
                  bootstrap:
                    type: object
                    properties:
                      restore:
                        type: object
                        properties:
                          s3:
                            description: An object in a bucket.
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 63
                                description: The bucket. It must exist.
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                    message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                              prefix:
                                description: The prefix of the object names.
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                    message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                type: string
                                maxLength: 512
                              endpoint:
                                description: "The URL of the S3 server. Default: Amazon S3."
                                x-kubernetes-validations:
                                  - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                    message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                type: string
                                maxLength: 512
                              region:
                                description: "The region of the bucket. Default: us-east-1."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-a-z0-9]+$')
                                    message: s3.region must be the name of a region, such as eu-central-1
                                type: string
                                maxLength: 64
                              forcePathStyle:
                                description: Puts the bucket into the path instead of the host name. Many S3 servers other than Amazon need it.
                                type: boolean
                              credentialsSecretRef:
                                description: "A Secret of this namespace with the keys accessKeyId, secretAccessKey and, if needed, sessionToken. Default: the identity of the pods, see serviceAccountName."
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                        message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: The ServiceAccount of the pods that store, read and remove snapshots, for identities that a cloud gives to ServiceAccounts (IRSA, workload identity).
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                    message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                type: string
                                maxLength: 253
                              caBundle:
                                description: Further CA certificates to trust, in PEM format.
                                x-kubernetes-validations:
                                  - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                    message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                type: string
                                maxLength: 65536
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                                description: The name of the object, below prefix if that is set.
                            required:
                              - bucket
                              - key
                          azure:
                            description: An object in Azure Blob Storage.
                            type: object
                            properties:
                              account:
                                type: string
                                maxLength: 24
                                pattern: ^[a-z0-9]{3,}$
                                description: The name of the storage account.
                              container:
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                                description: The container. It must exist.
                              prefix:
                                description: The prefix of the object names.
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                description: "The URL of the service. Default: the public cloud."
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                description: A Secret of this namespace with the key accountKey.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: A ServiceAccount with a workload identity.
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                                description: The name of the object, below prefix if that is set.
                            required:
                              - account
                              - container
                              - key
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          gcs:
                            description: An object in Google Cloud Storage.
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 222
                                pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                                description: The bucket, without gs://. It must exist.
                              prefix:
                                description: The prefix of the object names.
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                description: "The URL of the service. Default: the public cloud."
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                description: A Secret of this namespace with the key key.json.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: A ServiceAccount with a workload identity.
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                                description: The name of the object, below prefix if that is set.
                            required:
                              - bucket
                              - key
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          volume:
                            description: A file on a volume of this namespace.
                            type: object
                            properties:
                              claimName:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: A PersistentVolumeClaim of this namespace that the user of the members can write to.
                              path:
                                description: "A directory on the volume. Default: its root."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                    message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                type: string
                                maxLength: 512
                              file:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                                description: The name of the file, below path if that is set.
                            required:
                              - claimName
                              - file
                          sha256:
                            description: The SHA-256 of the file in hexadecimal; another file is rejected.
                            type: string
                            maxLength: 64
                            x-kubernetes-validations:
                              - rule: self.matches('^[0-9a-f]{64}$')
                                message: sha256 must be 64 hexadecimal digits in lower case, as sha256sum prints them
                          backup:
                            description: A complete CoordinationBackup.
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: bootstrap.restore.backup.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: The name of the CoordinationBackup.
                              namespace:
                                description: "Its namespace. Default: that of the cluster. A backup of another namespace must allow this one in its annotation zabkeeper.dev/restorable-in, and the Secret with the credentials must exist in this namespace too."
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: bootstrap.restore.backup.namespace must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            required:
                              - name
                          archive:
                            description: A point of an archive. Write {} for the end of the archive of spec.archive.
                            type: object
                            properties:
                              destination:
                                description: "Default: spec.archive.destination. See spec.archive.destination for its fields."
                                type: object
                                properties:
                                  s3:
                                    type: object
                                    properties:
                                      bucket:
                                        type: string
                                        maxLength: 63
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                            message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                                      prefix:
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                            message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                        type: string
                                        maxLength: 512
                                      endpoint:
                                        x-kubernetes-validations:
                                          - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                            message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                        type: string
                                        maxLength: 512
                                      region:
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[-a-z0-9]+$')
                                            message: s3.region must be the name of a region, such as eu-central-1
                                        type: string
                                        maxLength: 64
                                      forcePathStyle:
                                        type: boolean
                                      credentialsSecretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                            maxLength: 253
                                            x-kubernetes-validations:
                                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                                message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                        required:
                                          - name
                                      serviceAccountName:
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                            message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                        type: string
                                        maxLength: 253
                                      caBundle:
                                        x-kubernetes-validations:
                                          - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                            message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                        type: string
                                        maxLength: 65536
                                    required:
                                      - bucket
                                  azure:
                                    type: object
                                    properties:
                                      account:
                                        type: string
                                        maxLength: 24
                                        pattern: ^[a-z0-9]{3,}$
                                      container:
                                        type: string
                                        maxLength: 63
                                        pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                                      prefix:
                                        type: string
                                        maxLength: 512
                                        pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                                      endpoint:
                                        type: string
                                        maxLength: 512
                                        pattern: ^https?://[-.:\w\[\]]+/?\w*$
                                      credentialsSecretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                            maxLength: 253
                                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                        required:
                                          - name
                                      serviceAccountName:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    required:
                                      - account
                                      - container
                                    x-kubernetes-validations:
                                      - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                        message: set serviceAccountName or credentialsSecretRef
                                  gcs:
                                    type: object
                                    properties:
                                      bucket:
                                        type: string
                                        maxLength: 222
                                        pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                                      prefix:
                                        type: string
                                        maxLength: 512
                                        pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                                      endpoint:
                                        type: string
                                        maxLength: 512
                                        pattern: ^https?://[-.:\w\[\]]+/?\w*$
                                      credentialsSecretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                            maxLength: 253
                                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                        required:
                                          - name
                                      serviceAccountName:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    required:
                                      - bucket
                                    x-kubernetes-validations:
                                      - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                        message: set serviceAccountName or credentialsSecretRef
                                  volume:
                                    type: object
                                    properties:
                                      claimName:
                                        type: string
                                        maxLength: 253
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                            message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                      path:
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                            message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                        type: string
                                        maxLength: 512
                                    required:
                                      - claimName
                                x-kubernetes-validations:
                                  - rule: "[has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                                    message: destination must have exactly one of s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                              clusterName:
                                description: "The cluster that wrote it. Default: this one."
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: bootstrap.restore.archive.clusterName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                              clusterNamespace:
                                description: "The namespace of that cluster. Default: this one."
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: bootstrap.restore.archive.clusterNamespace must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                              to:
                                description: "The point of the archive to restore: a time with its zone, or a zxid in quotes. Default: the last archived transaction."
                                x-kubernetes-validations:
                                  - rule: self.matches('^(latest|0x[0-9a-f]{1,16}|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?(Z|[-+][0-9]{2}:[0-9]{2}))$')
                                    message: to must be a time with its zone, such as 2026-05-04T14:02:00Z or 2026-05-04T16:02:00+02:00, a zxid such as 0x300000005, or latest
                                type: string
                                maxLength: 40
                              timeline:
                                description: "The timeline of the archive, from status.archive.ranges. Default: the one that was archived last."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[A-Za-z0-9][-_A-Za-z0-9]*$')
                                    message: timeline must be an id from status.archive.ranges
                                type: string
                                maxLength: 64
                              allowEmpty:
                                description: If nothing is archived yet, a new ensemble begins with an empty tree. For the first start under GitOps.
                                type: boolean
                          minEpoch:
                            description: The lowest first epoch of the new timeline.
                            type: integer
                            minimum: 1
                            maximum: 500000
                        x-kubernetes-validations:
                          - rule: "[has(self.backup), has(self.archive), has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                            message: bootstrap.restore must have exactly one of backup (a CoordinationBackup), archive (a point in time), s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                          - rule: "!has(self.archive) || !has(self.sha256)"
                            message: "bootstrap.restore.sha256 is the checksum of one file: an archive has none"
                        description: What the ensemble is restored from. It can be removed once the ensemble is formed. Sessions and ephemeral znodes are left out.
                      join:
                        type: object
                        properties:
                          servers:
                            minItems: 1
                            maxItems: 16
                            type: array
                            items:
                              type: string
                              maxLength: 280
                              x-kubernetes-validations:
                                - rule: self.matches('^server[.][0-9]{1,3}=[-a-z0-9.]+:[0-9]{1,5}:[0-9]{1,5}$')
                                  message: bootstrap.join.servers must have lines such as server.1=zk-0.east.example.com:2888:3888, without role and client port
                            description: Its voters, each as server.1=zk-0.east.example.com:2888:3888.
                        required:
                          - servers
                        description: A running ensemble that the members join instead of forming one. serverIdOffset must keep their ids apart from its ids.
                      takeOver:
                        type: object
                        properties:
                          statefulSet:
                            description: A StatefulSet of this namespace, whose servers are replaced on their own volumes. It must have the annotation zabkeeper.dev/take-over-by with the name of this cluster.
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: bootstrap.takeOver.statefulSet must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                          directories:
                            description: "With statefulSet: where its servers keep their data, as paths in their container. Default: what the StatefulSet or the four-letter word conf shows. Read only before the first change of the source."
                            type: object
                            properties:
                              dataDir:
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^(/[-A-Za-z0-9_.@+]+)+/?$') && !(self + '/').contains('/../')
                                    message: a directory must be an absolute path of letters, digits and -_.@+, without .., such as /data
                                description: dataDir of its zoo.cfg.
                              dataLogDir:
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^(/[-A-Za-z0-9_.@+]+)+/?$') && !(self + '/').contains('/../')
                                    message: a directory must be an absolute path of letters, digits and -_.@+, without .., such as /data
                                description: dataLogDir of its zoo.cfg; the same as dataDir if it has none.
                            required:
                              - dataDir
                              - dataLogDir
                          servers:
                            description: All servers of an ensemble elsewhere, as host:port. The host is that of the server.N line, the port is the client port.
                            minItems: 1
                            maxItems: 32
                            type: array
                            items:
                              type: string
                              maxLength: 260
                              x-kubernetes-validations:
                                - rule: self.matches('^[^[:space:],/]+:[0-9]{1,5}$')
                                  message: a server must be host:port, such as zk1.example.com:2181
                          credentialsSecret:
                            description: "With servers: a Secret with the username and password of a user that may reconfigure the ensemble. It must have the annotation zabkeeper.dev/take-over-by with the name of this cluster."
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: bootstrap.takeOver.credentialsSecret must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                          quorumTls:
                            description: "For a source with sslQuorum: its stores ssl.quorum.*. They are used until the old servers are gone."
                            type: object
                            properties:
                              keyStore:
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                                description: The key store in JKS, PKCS12 or PEM, as SECRET/KEY. {pod} in a key stands for the name of each pod of the StatefulSet, or with servers of each member.
                              privateKey:
                                description: The private key in PEM, if it is not in the key store.
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                              keyStorePassword:
                                description: The password of the key store or of the private key.
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                              trustStore:
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                                description: The trust store, as SECRET/KEY. It must accept the certificates of the servers.
                              trustStorePassword:
                                description: The password of the trust store.
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                              hostnameVerification:
                                description: false if ssl.quorum.hostnameVerification is.
                                type: boolean
                            required:
                              - keyStore
                              - trustStore
                          quorumJaas:
                            description: "For a source with quorum.auth.learnerRequireSasl and passwords: its JAAS file with the sections QuorumServer and QuorumLearner, as SECRET/KEY. It is used until the old servers are gone."
                            type: string
                            maxLength: 512
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                          quorumKerberos:
                            description: For a source with quorum.auth.learnerRequireSasl and Kerberos, instead of quorumJaas. It is used until the old servers are gone.
                            type: object
                            properties:
                              keytab:
                                type: string
                                maxLength: 260
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/[-._a-zA-Z0-9]+$')
                                    message: "keytab must be SECRET/KEY without {pod}: merge the keytabs of all servers into one"
                                description: One keytab for all pods, as SECRET/KEY. It has the keys of both principals, and with _HOST in servicePrincipal one for the host of each member.
                              realm:
                                type: string
                                maxLength: 260
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-._a-zA-Z0-9]+$')
                                    message: realm must be a name such as EXAMPLE.COM
                                description: The realm of the principals.
                              kdcs:
                                minItems: 1
                                maxItems: 8
                                type: array
                                items:
                                  type: string
                                  maxLength: 260
                                  x-kubernetes-validations:
                                    - rule: self.matches('^[-.:a-zA-Z0-9\\[\\]]+:[0-9]{1,5}$')
                                      message: a KDC must be host:port, such as kdc.example.com:88
                                description: The KDCs of the realm, as host:port.
                              servicePrincipal:
                                type: string
                                maxLength: 260
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-._a-zA-Z0-9]+/[-._a-zA-Z0-9]+$')
                                    message: a principal must be NAME/_HOST or NAME/HOST without the realm, such as zkquorum/_HOST
                                description: quorum.auth.kerberos.servicePrincipal of its zoo.cfg. _HOST stands for the host in the server.N line of each server and member.
                              learnerPrincipal:
                                description: "The principal of the section QuorumLearner of its JAAS file. _HOST stands for the host of each old pod, and for that of the first old server in the members. Default: servicePrincipal."
                                type: string
                                maxLength: 260
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-._a-zA-Z0-9]+/[-._a-zA-Z0-9]+$')
                                    message: a principal must be NAME/_HOST or NAME/HOST without the realm, such as zkquorum/_HOST
                            required:
                              - keytab
                              - realm
                              - kdcs
                              - servicePrincipal
                          clientTls:
                            description: "For a source with TLS for clients: its stores ssl.*. Listeners with TLS use them for as long as this field is set, and the operator connects with them."
                            type: object
                            properties:
                              keyStore:
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                                description: The key store in JKS, PKCS12 or PEM, as SECRET/KEY. {pod} in a key stands for the name of each pod of the StatefulSet, or with servers of each member.
                              privateKey:
                                description: The private key in PEM, if it is not in the key store.
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                              keyStorePassword:
                                description: The password of the key store or of the private key.
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                              trustStore:
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                                description: The trust store, as SECRET/KEY. It must accept the certificates of the servers.
                              trustStorePassword:
                                description: The password of the trust store.
                                type: string
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')
                                    message: "a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks"
                            required:
                              - keyStore
                              - trustStore
                          goal:
                            default: Trial
                            description: "How far to go. Trial: zabkeeper serves the data, and everything can be reverted. Complete: the old servers leave, which is final. Revert: restore the source as it was. Attach: only observe an ensemble elsewhere, for backups and metrics. Default: Trial."
                            type: string
                            enum:
                              - Trial
                              - Complete
                              - Revert
                              - Attach
                        x-kubernetes-validations:
                          - rule: "[has(self.statefulSet), has(self.servers)].filter(isSet, isSet).size() == 1"
                            message: bootstrap.takeOver must have exactly one of statefulSet (in this namespace) and servers (an ensemble elsewhere)
                          - rule: "!has(self.directories) || has(self.statefulSet)"
                            message: "directories needs statefulSet: remove it, because the volumes of servers elsewhere are not used"
                          - rule: "!has(self.quorumJaas) || !has(self.quorumKerberos)"
                            message: "quorumKerberos replaces the JAAS file: remove quorumJaas"
                          - rule: self.goal != 'Attach' || has(self.servers)
                            message: "goal Attach needs servers: list them instead of statefulSet"
                          - rule: "!has(self.servers) || has(self.credentialsSecret) || self.goal in ['Attach', 'Revert']"
                            message: "servers needs credentialsSecret: name a Secret with the username and password for reconfig"
                        description: A running ensemble of Apache ZooKeeper to take over without downtime.
                    x-kubernetes-validations:
                      - rule: "[has(self.restore), has(self.join), has(self.takeOver)].filter(isSet, isSet).size() == 1"
                        message: bootstrap must have exactly one of restore (a snapshot), join (a running ensemble) and takeOver (one to replace)
                    description: "What a new ensemble begins with. Default: an empty tree. Has no effect once the ensemble is formed."
                  archive:
                    description: A continuous archive of all committed transactions. A pod beside the members writes it; it has the labels, annotations, scheduling and proxy of spec.jobs. Removing this field keeps what is stored.
                    type: object
                    properties:
                      destination:
                        type: object
                        properties:
                          s3:
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 63
                                description: The bucket. It must exist.
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                    message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                              prefix:
                                description: The prefix of the object names.
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                    message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                type: string
                                maxLength: 512
                              endpoint:
                                description: "The URL of the S3 server. Default: Amazon S3."
                                x-kubernetes-validations:
                                  - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                    message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                type: string
                                maxLength: 512
                              region:
                                description: "The region of the bucket. Default: us-east-1."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-a-z0-9]+$')
                                    message: s3.region must be the name of a region, such as eu-central-1
                                type: string
                                maxLength: 64
                              forcePathStyle:
                                description: Puts the bucket into the path instead of the host name. Many S3 servers other than Amazon need it.
                                type: boolean
                              credentialsSecretRef:
                                description: "A Secret of this namespace with the keys accessKeyId, secretAccessKey and, if needed, sessionToken. Default: the identity of the pods, see serviceAccountName."
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                        message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: The ServiceAccount of the pods that store, read and remove snapshots, for identities that a cloud gives to ServiceAccounts (IRSA, workload identity).
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                    message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                type: string
                                maxLength: 253
                              caBundle:
                                description: Further CA certificates to trust, in PEM format.
                                x-kubernetes-validations:
                                  - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                    message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                type: string
                                maxLength: 65536
                            required:
                              - bucket
                            description: A bucket on Amazon S3 or another server with its protocol.
                          azure:
                            description: A container of Azure Blob Storage.
                            type: object
                            properties:
                              account:
                                type: string
                                maxLength: 24
                                pattern: ^[a-z0-9]{3,}$
                                description: The name of the storage account.
                              container:
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                                description: The container. It must exist.
                              prefix:
                                description: The prefix of the object names.
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                description: "The URL of the service. Default: the public cloud."
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                description: A Secret of this namespace with the key accountKey.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: A ServiceAccount with a workload identity.
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                            required:
                              - account
                              - container
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          gcs:
                            description: A bucket of Google Cloud Storage.
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 222
                                pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                                description: The bucket, without gs://. It must exist.
                              prefix:
                                description: The prefix of the object names.
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                description: "The URL of the service. Default: the public cloud."
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                description: A Secret of this namespace with the key key.json.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: A ServiceAccount with a workload identity.
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                            required:
                              - bucket
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          volume:
                            type: object
                            properties:
                              claimName:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: A PersistentVolumeClaim of this namespace that the user of the members can write to.
                              path:
                                description: "A directory on the volume. Default: its root."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                    message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                type: string
                                maxLength: 512
                            required:
                              - claimName
                            description: A volume of this namespace.
                        x-kubernetes-validations:
                          - rule: "[has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                            message: destination must have exactly one of s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                        description: "Where the archive is kept: in NAMESPACE/NAME/archive/ of a bucket, or in NAME/archive/ of a volume."
                      retention:
                        default: 7d
                        description: "For how long every point in time stays restorable. Default: 7d."
                        type: string
                        maxLength: 8
                        x-kubernetes-validations:
                          - rule: self.matches('^[1-9][0-9]{0,3}[mhd]$')
                            message: archive.retention must be a number of minutes, hours or days, such as 30m, 24h or 7d
                      baseInterval:
                        default: 24h
                        description: "The time between two base snapshots. A restore replays at most the transactions of this long. Default: 24h."
                        type: string
                        maxLength: 8
                        x-kubernetes-validations:
                          - rule: self.matches('^[1-9][0-9]{0,3}[mhd]$')
                            message: archive.baseInterval must be a number of minutes, hours or days, such as 30m, 24h or 7d
                      kmsKeyId:
                        description: "The KMS key with which S3 encrypts the objects. Default: the encryption of the bucket."
                        type: string
                        minLength: 1
                        maxLength: 2048
                      resources:
                        description: CPU and memory of the archiver. Its proof of the archive, and reading the past in its pod, need memory for the tree.
                        type: object
                        properties:
                          requests:
                            description: "Default: cpu 50m, memory 128Mi."
                            type: object
                            properties:
                              cpu:
                                description: Such as 500m or 2.
                                x-kubernetes-int-or-string: true
                              memory:
                                description: Such as 512Mi or 2Gi.
                                x-kubernetes-int-or-string: true
                          limits:
                            description: "Default: the memory limit of the members."
                            type: object
                            properties:
                              cpu:
                                description: Such as 500m or 2.
                                x-kubernetes-int-or-string: true
                              memory:
                                description: Such as 512Mi or 2Gi.
                                x-kubernetes-int-or-string: true
                    required:
                      - destination
                    x-kubernetes-validations:
                      - rule: "!has(self.kmsKeyId) || has(self.destination.s3)"
                        message: "archive.kmsKeyId applies only to a bucket: remove it, and encrypt the volume through its StorageClass"
                  restore:
                    description: Replaces the data of the formed ensemble, once. The cluster keeps its name, Services and CA; all sessions expire. Removing the request before it is completed brings the old data back, unless a client has already used the restored data.
                    type: object
                    properties:
                      s3:
                        description: An object in a bucket.
                        type: object
                        properties:
                          bucket:
                            type: string
                            maxLength: 63
                            description: The bucket. It must exist.
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                          prefix:
                            description: The prefix of the object names.
                            x-kubernetes-validations:
                              - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                            type: string
                            maxLength: 512
                          endpoint:
                            description: "The URL of the S3 server. Default: Amazon S3."
                            x-kubernetes-validations:
                              - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                            type: string
                            maxLength: 512
                          region:
                            description: "The region of the bucket. Default: us-east-1."
                            x-kubernetes-validations:
                              - rule: self.matches('^[-a-z0-9]+$')
                                message: s3.region must be the name of a region, such as eu-central-1
                            type: string
                            maxLength: 64
                          forcePathStyle:
                            description: Puts the bucket into the path instead of the host name. Many S3 servers other than Amazon need it.
                            type: boolean
                          credentialsSecretRef:
                            description: "A Secret of this namespace with the keys accessKeyId, secretAccessKey and, if needed, sessionToken. Default: the identity of the pods, see serviceAccountName."
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: The name of the Secret.
                            required:
                              - name
                          serviceAccountName:
                            description: The ServiceAccount of the pods that store, read and remove snapshots, for identities that a cloud gives to ServiceAccounts (IRSA, workload identity).
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                            type: string
                            maxLength: 253
                          caBundle:
                            description: Further CA certificates to trust, in PEM format.
                            x-kubernetes-validations:
                              - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                            type: string
                            maxLength: 65536
                          key:
                            type: string
                            minLength: 1
                            maxLength: 512
                            x-kubernetes-validations:
                              - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            description: The name of the object, below prefix if that is set.
                        required:
                          - bucket
                          - key
                      azure:
                        description: An object in Azure Blob Storage.
                        type: object
                        properties:
                          account:
                            type: string
                            maxLength: 24
                            pattern: ^[a-z0-9]{3,}$
                            description: The name of the storage account.
                          container:
                            type: string
                            maxLength: 63
                            pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                            description: The container. It must exist.
                          prefix:
                            description: The prefix of the object names.
                            type: string
                            maxLength: 512
                            pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                          endpoint:
                            description: "The URL of the service. Default: the public cloud."
                            type: string
                            maxLength: 512
                            pattern: ^https?://[-.:\w\[\]]+/?\w*$
                          credentialsSecretRef:
                            description: A Secret of this namespace with the key accountKey.
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                description: The name of the Secret.
                            required:
                              - name
                          serviceAccountName:
                            description: A ServiceAccount with a workload identity.
                            type: string
                            maxLength: 253
                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                          key:
                            type: string
                            minLength: 1
                            maxLength: 512
                            x-kubernetes-validations:
                              - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            description: The name of the object, below prefix if that is set.
                        required:
                          - account
                          - container
                          - key
                        x-kubernetes-validations:
                          - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                            message: set serviceAccountName or credentialsSecretRef
                      gcs:
                        description: An object in Google Cloud Storage.
                        type: object
                        properties:
                          bucket:
                            type: string
                            maxLength: 222
                            pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                            description: The bucket, without gs://. It must exist.
                          prefix:
                            description: The prefix of the object names.
                            type: string
                            maxLength: 512
                            pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                          endpoint:
                            description: "The URL of the service. Default: the public cloud."
                            type: string
                            maxLength: 512
                            pattern: ^https?://[-.:\w\[\]]+/?\w*$
                          credentialsSecretRef:
                            description: A Secret of this namespace with the key key.json.
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                description: The name of the Secret.
                            required:
                              - name
                          serviceAccountName:
                            description: A ServiceAccount with a workload identity.
                            type: string
                            maxLength: 253
                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                          key:
                            type: string
                            minLength: 1
                            maxLength: 512
                            x-kubernetes-validations:
                              - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            description: The name of the object, below prefix if that is set.
                        required:
                          - bucket
                          - key
                        x-kubernetes-validations:
                          - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                            message: set serviceAccountName or credentialsSecretRef
                      volume:
                        description: A file on a volume of this namespace.
                        type: object
                        properties:
                          claimName:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: A PersistentVolumeClaim of this namespace that the user of the members can write to.
                          path:
                            description: "A directory on the volume. Default: its root."
                            x-kubernetes-validations:
                              - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                            type: string
                            maxLength: 512
                          file:
                            type: string
                            minLength: 1
                            maxLength: 512
                            x-kubernetes-validations:
                              - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            description: The name of the file, below path if that is set.
                        required:
                          - claimName
                          - file
                      sha256:
                        description: The SHA-256 of the file in hexadecimal; another file is rejected.
                        type: string
                        maxLength: 64
                        x-kubernetes-validations:
                          - rule: self.matches('^[0-9a-f]{64}$')
                            message: sha256 must be 64 hexadecimal digits in lower case, as sha256sum prints them
                      backup:
                        description: A complete CoordinationBackup.
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: restore.backup.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: The name of the CoordinationBackup.
                          namespace:
                            description: "Its namespace. Default: that of the cluster. A backup of another namespace must allow this one in its annotation zabkeeper.dev/restorable-in, and the Secret with the credentials must exist in this namespace too."
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: restore.backup.namespace must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                        required:
                          - name
                      archive:
                        description: A point of an archive. Write {} for the end of the archive of spec.archive.
                        type: object
                        properties:
                          destination:
                            description: "Default: spec.archive.destination. See spec.archive.destination for its fields."
                            type: object
                            properties:
                              s3:
                                type: object
                                properties:
                                  bucket:
                                    type: string
                                    maxLength: 63
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                        message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                                  prefix:
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                        message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                    type: string
                                    maxLength: 512
                                  endpoint:
                                    x-kubernetes-validations:
                                      - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                        message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                    type: string
                                    maxLength: 512
                                  region:
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[-a-z0-9]+$')
                                        message: s3.region must be the name of a region, such as eu-central-1
                                    type: string
                                    maxLength: 64
                                  forcePathStyle:
                                    type: boolean
                                  credentialsSecretRef:
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        x-kubernetes-validations:
                                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                            message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                    required:
                                      - name
                                  serviceAccountName:
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                        message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                    type: string
                                    maxLength: 253
                                  caBundle:
                                    x-kubernetes-validations:
                                      - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                        message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                    type: string
                                    maxLength: 65536
                                required:
                                  - bucket
                              azure:
                                type: object
                                properties:
                                  account:
                                    type: string
                                    maxLength: 24
                                    pattern: ^[a-z0-9]{3,}$
                                  container:
                                    type: string
                                    maxLength: 63
                                    pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                                  prefix:
                                    type: string
                                    maxLength: 512
                                    pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                                  endpoint:
                                    type: string
                                    maxLength: 512
                                    pattern: ^https?://[-.:\w\[\]]+/?\w*$
                                  credentialsSecretRef:
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    required:
                                      - name
                                  serviceAccountName:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                required:
                                  - account
                                  - container
                                x-kubernetes-validations:
                                  - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                    message: set serviceAccountName or credentialsSecretRef
                              gcs:
                                type: object
                                properties:
                                  bucket:
                                    type: string
                                    maxLength: 222
                                    pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                                  prefix:
                                    type: string
                                    maxLength: 512
                                    pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                                  endpoint:
                                    type: string
                                    maxLength: 512
                                    pattern: ^https?://[-.:\w\[\]]+/?\w*$
                                  credentialsSecretRef:
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    required:
                                      - name
                                  serviceAccountName:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                required:
                                  - bucket
                                x-kubernetes-validations:
                                  - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                    message: set serviceAccountName or credentialsSecretRef
                              volume:
                                type: object
                                properties:
                                  claimName:
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                        message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                  path:
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                        message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                    type: string
                                    maxLength: 512
                                required:
                                  - claimName
                            x-kubernetes-validations:
                              - rule: "[has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                                message: destination must have exactly one of s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                          clusterName:
                            description: "The cluster that wrote it. Default: this one."
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: restore.archive.clusterName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                          clusterNamespace:
                            description: "The namespace of that cluster. Default: this one."
                            type: string
                            maxLength: 63
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: restore.archive.clusterNamespace must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                          to:
                            description: "The point of the archive to restore: a time with its zone, or a zxid in quotes. Default: the last archived transaction."
                            x-kubernetes-validations:
                              - rule: self.matches('^(latest|0x[0-9a-f]{1,16}|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?(Z|[-+][0-9]{2}:[0-9]{2}))$')
                                message: to must be a time with its zone, such as 2026-05-04T14:02:00Z or 2026-05-04T16:02:00+02:00, a zxid such as 0x300000005, or latest
                            type: string
                            maxLength: 40
                          timeline:
                            description: "The timeline of the archive, from status.archive.ranges. Default: the one that was archived last."
                            x-kubernetes-validations:
                              - rule: self.matches('^[A-Za-z0-9][-_A-Za-z0-9]*$')
                                message: timeline must be an id from status.archive.ranges
                            type: string
                            maxLength: 64
                          allowEmpty:
                            description: If nothing is archived yet, a new ensemble begins with an empty tree. For the first start under GitOps.
                            type: boolean
                      minEpoch:
                        description: The lowest first epoch of the new timeline.
                        type: integer
                        minimum: 1
                        maximum: 500000
                      confirm:
                        type: string
                        minLength: 1
                        maxLength: 32
                        description: The present value of status.confirmationToken.
                    required:
                      - confirm
                    x-kubernetes-validations:
                      - rule: "[has(self.backup), has(self.archive), has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                        message: restore must have exactly one of backup (a CoordinationBackup), archive (a point in time), s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                      - rule: "!has(self.archive) || !has(self.sha256)"
                        message: "restore.sha256 is the checksum of one file: an archive has none"
                      - rule: "!has(self.archive) || !has(self.archive.allowEmpty)"
                        message: "restore.archive.allowEmpty would empty the ensemble: it applies only to bootstrap.restore"
                  recover:
                    description: Forms a new ensemble from one volume after a quorum is lost for good, once. Acknowledged writes may be lost; all sessions expire. kubectl zab recover shows the values.
                    type: object
                    properties:
                      survivor:
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: recover.survivor must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                        description: The pod of the voter with the newest data.
                      zxid:
                        type: string
                        maxLength: 18
                        description: Its last transaction, in quotes.
                        x-kubernetes-validations:
                          - rule: self.matches('^0x[0-9a-f]{1,16}$')
                            message: recover.zxid must be a zxid such as 0x300000005
                      foreignServersAreOff:
                        description: Confirms that all servers outside this cluster are stopped for good. The new ensemble is without them.
                        type: boolean
                      confirm:
                        type: string
                        minLength: 1
                        maxLength: 32
                        description: The present value of status.confirmationToken.
                    required:
                      - survivor
                      - zxid
                      - confirm
              status:
                type: object
                properties:
                  observedGeneration:
                    description: The generation of the manifest that this status is about.
                    type: integer
                  phase:
                    description: "The state in one word. Degraded: clients are served, and a member or volume needs attention. Blocked: a person has to change something before the operator can continue. Unavailable: clients are not served. Unknown: the operator cannot reach the members."
                    type: string
                    enum:
                      - Bootstrapping
                      - TakingOver
                      - Attached
                      - Ready
                      - Updating
                      - Scaling
                      - Degraded
                      - Blocked
                      - Unavailable
                      - Recovering
                      - Hibernated
                      - WakingUp
                      - Paused
                      - Deleting
                      - Unknown
                  message:
                    description: What is happening and what to do about it. Not set while the cluster is ready.
                    type: string
                  replicas:
                    description: Pods of voters. The scale subresource reports it.
                    type: integer
                  readyReplicas:
                    description: Voters that serve clients.
                    type: integer
                  updatedReplicas:
                    description: Pods that match the current manifest, observers included.
                    type: integer
                  readiness:
                    description: Voters that serve clients, of those that the manifest asks for.
                    type: string
                  observerReadiness:
                    description: Observers that serve clients, of those that the manifest asks for.
                    type: string
                  selector:
                    description: The label selector of the members' pods, for the scale subresource.
                    type: string
                  leader:
                    description: The pod of the leader.
                    type: string
                  version:
                    description: The version of the leader's server.
                    type: string
                  clusterDomain:
                    description: "The DNS domain in the addresses of the members: spec.clusterDomain, or the one that was detected."
                    type: string
                    maxLength: 200
                  unsupportedImage:
                    description: An image that members have run and that is too old for this operator. It is refused as spec.image.
                    type: string
                  members:
                    description: The members of the ensemble, voters before observers.
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - name
                    type: array
                    items:
                      type: object
                      properties:
                        name:
                          type: string
                          description: The name of its pod.
                        id:
                          type: integer
                          description: Its server id, N of server.N.
                        role:
                          type: string
                          enum:
                            - leader
                            - follower
                            - observer
                            - standalone
                            - looking
                            - unknown
                          description: "Its role. looking: it has no leader. unknown: it does not answer the operator."
                        zxid:
                          description: Its last transaction, such as 0x300000005. Updated about once a minute.
                          type: string
                        lag:
                          description: How many transactions it is behind the leader. Updated about once a minute.
                          type: integer
                        version:
                          description: The version of its server.
                          type: string
                        ready:
                          type: boolean
                          description: It serves clients, and its pod is ready.
                        voting:
                          description: It votes, by the configuration in force.
                          type: boolean
                        volumeNearlyFull:
                          description: Little space is left on its volume.
                          type: boolean
                        podRejection:
                          description: Why a kubelet has rejected or evicted its last pod.
                          type: string
                      required:
                        - name
                        - id
                        - role
                        - ready
                  membersObservedAt:
                    description: When members was last written.
                    type: string
                    format: date-time
                  volumeSize:
                    description: The size of the smallest volume, but not more than spec.storage.size, which cannot go below it.
                    type: string
                    maxLength: 32
                  operation:
                    description: The operation for which the operator stops and starts members. Members that are absent because of it are not a fault.
                    type: string
                    enum:
                      - Update
                      - Hibernate
                      - WakeUp
                  operator:
                    description: The version and the default image of the operator that wrote this.
                    type: string
                  pendingUpdate:
                    description: An update that a new operator has yet to begin.
                    type: object
                    properties:
                      template:
                        type: string
                        description: The hash of the pod template that the voters will get.
                      notBefore:
                        description: When the maintenance window opens. Not set while the update waits for those of other ensembles.
                        type: string
                        format: date-time
                    required:
                      - template
                  leaderMovedAt:
                    description: When the operator moved the leadership for spec.placement, if that was in the last five minutes.
                    type: string
                    format: date-time
                  balancing:
                    description: How far the clients are spread after the start of a member.
                    type: object
                    properties:
                      since:
                        type: string
                        format: date-time
                        description: When the member became ready for which clients are moved.
                      movedAt:
                        type: string
                        format: date-time
                        description: When clients were last disconnected.
                      missingClients:
                        type: integer
                        description: The lowest number of clients so far that members lacked to their mean.
                      futileMoves:
                        type: integer
                        description: How many clients were disconnected since that number last fell.
                    required:
                      - since
                      - movedAt
                      - missingClients
                      - futileMoves
                  bootstrap:
                    description: How the ensemble was formed.
                    type: object
                    properties:
                      phase:
                        type: string
                        enum:
                          - Started
                          - Completed
                        description: "Started: members may begin with an empty disk. Completed: members with an empty disk synchronize from the others."
                      id:
                        type: string
                        description: The UID of the resource that this bootstrap belongs to.
                      origin:
                        type: string
                        enum:
                          - Fresh
                          - ExistingVolumes
                          - Restored
                          - Joined
                          - TakenOver
                        description: "What the ensemble began with. Fresh: an empty tree. ExistingVolumes: the volumes of an earlier cluster of this name. Restored: a snapshot. Joined, TakenOver: a running ensemble."
                      restoreFrom:
                        description: The snapshot that every member began with. See spec.bootstrap.restore for its fields.
                        type: object
                        properties:
                          s3:
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                    message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                              prefix:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                    message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                type: string
                                maxLength: 512
                              endpoint:
                                x-kubernetes-validations:
                                  - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                    message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                type: string
                                maxLength: 512
                              region:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-a-z0-9]+$')
                                    message: s3.region must be the name of a region, such as eu-central-1
                                type: string
                                maxLength: 64
                              forcePathStyle:
                                type: boolean
                              credentialsSecretRef:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                        message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                required:
                                  - name
                              serviceAccountName:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                    message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                type: string
                                maxLength: 253
                              caBundle:
                                x-kubernetes-validations:
                                  - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                    message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                type: string
                                maxLength: 65536
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - bucket
                              - key
                          azure:
                            type: object
                            properties:
                              account:
                                type: string
                                maxLength: 24
                                pattern: ^[a-z0-9]{3,}$
                              container:
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                              prefix:
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                required:
                                  - name
                              serviceAccountName:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - account
                              - container
                              - key
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          gcs:
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 222
                                pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                              prefix:
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                required:
                                  - name
                              serviceAccountName:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - bucket
                              - key
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          volume:
                            type: object
                            properties:
                              claimName:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                              path:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                    message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                type: string
                                maxLength: 512
                              file:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - claimName
                              - file
                          sha256:
                            type: string
                            maxLength: 64
                            x-kubernetes-validations:
                              - rule: self.matches('^[0-9a-f]{64}$')
                                message: sha256 must be 64 hexadecimal digits in lower case, as sha256sum prints them
                          archive:
                            description: "Set if key or file is the directory of an archive: the point that the manifest asks for."
                            type: object
                            properties:
                              to:
                                x-kubernetes-validations:
                                  - rule: self.matches('^(latest|0x[0-9a-f]{1,16}|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?(Z|[-+][0-9]{2}:[0-9]{2}))$')
                                    message: to must be a time with its zone, such as 2026-05-04T14:02:00Z or 2026-05-04T16:02:00+02:00, a zxid such as 0x300000005, or latest
                                type: string
                                maxLength: 40
                              timeline:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[A-Za-z0-9][-_A-Za-z0-9]*$')
                                    message: timeline must be an id from status.archive.ranges
                                type: string
                                maxLength: 64
                              allowEmpty:
                                type: boolean
                          checked:
                            description: What the check of the source found. Every member restores exactly this.
                            type: object
                            properties:
                              epoch:
                                type: integer
                                description: The first epoch of the new timeline.
                              zxid:
                                type: string
                                description: The last transaction that is restored.
                              timeline:
                                description: The timeline of the archive that has it.
                                type: string
                            required:
                              - epoch
                              - zxid
                      replicas:
                        type: integer
                        description: How many members formed the ensemble.
                      startedAt:
                        type: string
                        format: date-time
                        description: When the bootstrap was decided.
                      completedAt:
                        description: When all members served together for the first time.
                        type: string
                        format: date-time
                    required:
                      - phase
                      - id
                      - origin
                      - replicas
                      - startedAt
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                      - rule: self.id != oldSelf.id || oldSelf.phase != 'Completed' || self.phase == 'Completed'
                        message: "a completed bootstrap stays completed: a second one would empty the ensemble"
                  membership:
                    description: The voting configuration, as a leader last reported it.
                    type: object
                    properties:
                      version:
                        type: string
                        description: The version of the configuration in hexadecimal, as in /zookeeper/config.
                      voters:
                        type: array
                        items:
                          type: integer
                        description: Ids of the servers that vote.
                      observers:
                        type: array
                        items:
                          type: integer
                        description: Ids of the observers.
                      foreignServers:
                        description: Those of the voters and observers that are no members of this resource.
                        type: array
                        items:
                          type: object
                          properties:
                            id:
                              type: integer
                              description: Its server id, N of server.N.
                            role:
                              type: string
                              enum:
                                - participant
                                - observer
                              description: A participant votes.
                            address:
                              type: string
                              description: The value of its server.N line.
                          required:
                            - id
                            - role
                            - address
                    required:
                      - version
                      - voters
                      - observers
                  tls:
                    description: TLS between the members, and the certificates in use.
                    type: object
                    properties:
                      mode:
                        type: string
                        enum:
                          - "Off"
                          - Accepted
                          - Preferred
                          - Required
                        description: "The mode of new pods. Accepted: members accept TLS and connect without it. Preferred: they connect with TLS and accept plaintext. Required: they reject plaintext."
                      issuer:
                        description: The issuer of cert-manager, as KIND/NAME. Not set with the operator's CA.
                        type: string
                      expiresAt:
                        description: When the first of the certificates in use expires.
                        type: string
                        format: date-time
                      renewalDeadline:
                        description: From this time on, their renewal is overdue.
                        type: string
                        format: date-time
                      caActivationAt:
                        description: When members begin to use a new CA. Clients must trust it by then.
                        type: string
                        format: date-time
                      authorities:
                        description: The trusted CAs. There are two during a rotation.
                        type: array
                        items:
                          type: object
                          properties:
                            fingerprint:
                              type: string
                              description: The SHA-256 fingerprint of its certificate.
                            expiresAt:
                              type: string
                              format: date-time
                              description: When it expires.
                          required:
                            - fingerprint
                            - expiresAt
                    required:
                      - mode
                  takeOver:
                    description: The source of spec.bootstrap.takeOver, and how far the take-over is.
                    type: object
                    properties:
                      id:
                        type: string
                        description: The UID of the resource that this take-over belongs to.
                      stage:
                        type: string
                        enum:
                          - Replacing
                          - Joining
                          - Trial
                          - Attached
                          - Reverting
                          - Reverted
                          - Moving
                          - Retiring
                          - Securing
                          - Completed
                        description: "Replacing: the pods of the StatefulSet change to zabkeeper. Joining: the members of this cluster synchronize. Trial, Attached, Reverted: that goal is reached. Reverting: on the way back. Moving: the old servers lose their votes; from here on there is no way back. Retiring: they are stopped. Securing: the members restart with TLS and secret session passwords."
                      startedAt:
                        type: string
                        format: date-time
                        description: When the source was examined.
                      zxid:
                        type: string
                        description: The last transaction of the source at that time.
                      reconfigEnabled:
                        type: boolean
                        description: The source allowed reconfiguration at that time.
                      attachOnly:
                        type: boolean
                        description: It began with the goal Attach.
                      replicas:
                        type: integer
                        description: How many members of this cluster join. Scaling waits for the end of the take-over.
                      servers:
                        maxItems: 32
                        type: array
                        items:
                          type: object
                          properties:
                            id:
                              type: integer
                              description: Its server id.
                            name:
                              type: string
                              description: Its pod, or its client address.
                            host:
                              type: string
                              description: The host of its server.N line.
                            quorumPort:
                              type: integer
                              description: Its quorum port.
                            electionPort:
                              type: integer
                              description: Its election port.
                            clientPort:
                              description: The client port of its server.N line.
                              type: integer
                            role:
                              type: string
                              enum:
                                - participant
                                - observer
                              description: Whether it votes.
                          required:
                            - id
                            - name
                            - host
                            - quorumPort
                            - electionPort
                            - role
                        description: The servers of the source.
                      clientServices:
                        description: The Services of the source that forward to the members once the way back is closed.
                        type: array
                        items:
                          type: string
                          maxLength: 253
                      clientServicesRepairedAt:
                        description: When the operator last tried to redirect one of them again.
                        type: string
                        format: date-time
                      statefulSet:
                        description: The detected layout of the StatefulSet.
                        type: object
                        properties:
                          uid:
                            type: string
                            description: The UID of the original StatefulSet.
                          generation:
                            type: integer
                            description: Its generation.
                          manifestSha256:
                            type: string
                            description: The checksum of the manifest that is kept for the way back.
                          container:
                            type: string
                            description: The container that runs ZooKeeper.
                          clientPort:
                            type: integer
                            description: Its client port.
                          dataDir:
                            type: string
                            description: Its directory for snapshots.
                          dataLogDir:
                            type: string
                            description: Its directory for the transaction log.
                          runAsUser:
                            type: integer
                            description: Its user.
                          fsGroup:
                            description: The group of its volumes.
                            type: integer
                        required:
                          - uid
                          - generation
                          - manifestSha256
                          - container
                          - clientPort
                          - dataDir
                          - dataLogDir
                          - runAsUser
                    required:
                      - id
                      - stage
                      - startedAt
                      - zxid
                      - reconfigEnabled
                      - attachOnly
                      - replicas
                      - servers
                    x-kubernetes-map-type: atomic
                  sourcePodRejections:
                    description: As podRejection, for each old pod of a take-over.
                    type: object
                    additionalProperties:
                      type: string
                  archive:
                    description: What the archive of spec.archive can restore.
                    type: object
                    properties:
                      location:
                        type: string
                        description: Where the archive is, as s3://BUCKET/PREFIX/ or azure://ACCOUNT/CONTAINER/PREFIX/ or gs://BUCKET/PREFIX/ or volume://CLAIM/PATH/.
                      ranges:
                        maxItems: 16
                        type: array
                        items:
                          type: object
                          properties:
                            timeline:
                              type: string
                              description: The id of its timeline.
                            fromTime:
                              type: string
                              format: date-time
                              description: The first time that can be restored.
                            toTime:
                              type: string
                              format: date-time
                              description: The last time that can be restored.
                            fromZxid:
                              type: string
                              description: The first zxid that can be restored.
                            toZxid:
                              type: string
                              description: The last zxid that can be restored.
                          required:
                            - timeline
                            - fromTime
                            - toTime
                            - fromZxid
                            - toZxid
                        description: What can be restored, oldest first; at most the last 16 ranges.
                      lagSeconds:
                        type: integer
                        description: How far the archive was behind the ensemble. Updated about once a minute.
                      verifiedAt:
                        description: When the archiver last proved that the ranges of the current timeline restore.
                        type: string
                        format: date-time
                      outageToleranceSeconds:
                        description: An estimate of how long the archiver or the store may be away without a gap, at the rate of writes of the last hour. At most 30 days.
                        type: integer
                    required:
                      - location
                      - ranges
                      - lagSeconds
                  confirmationToken:
                    description: Confirms the next spec.restore or spec.recover. It changes with every request.
                    type: string
                  recovery:
                    description: The last request of spec.restore or spec.recover.
                    type: object
                    properties:
                      id:
                        type: string
                        description: The UID of the resource that this request belongs to.
                      token:
                        type: string
                        description: The token that confirmed it.
                      request:
                        type: string
                        description: A hash of the request. A manifest with another one cancels it.
                      phase:
                        type: string
                        enum:
                          - Stopping
                          - Starting
                          - Cancelling
                          - Reinstating
                          - Completed
                          - Cancelled
                          - Rejected
                        description: "Stopping: the members end. Starting: they set their data aside and begin the new timeline. Cancelling, Reinstating: they end again, and start with the old data."
                      message:
                        description: Why it was rejected.
                        type: string
                        maxLength: 1024
                      restoreFrom:
                        description: What is restored. See spec.restore for its fields.
                        type: object
                        properties:
                          s3:
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 63
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                    message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                              prefix:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                    message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                type: string
                                maxLength: 512
                              endpoint:
                                x-kubernetes-validations:
                                  - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                    message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                type: string
                                maxLength: 512
                              region:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-a-z0-9]+$')
                                    message: s3.region must be the name of a region, such as eu-central-1
                                type: string
                                maxLength: 64
                              forcePathStyle:
                                type: boolean
                              credentialsSecretRef:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                        message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                required:
                                  - name
                              serviceAccountName:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                    message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                type: string
                                maxLength: 253
                              caBundle:
                                x-kubernetes-validations:
                                  - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                    message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                type: string
                                maxLength: 65536
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - bucket
                              - key
                          azure:
                            type: object
                            properties:
                              account:
                                type: string
                                maxLength: 24
                                pattern: ^[a-z0-9]{3,}$
                              container:
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                              prefix:
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                required:
                                  - name
                              serviceAccountName:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - account
                              - container
                              - key
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          gcs:
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 222
                                pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                              prefix:
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                required:
                                  - name
                              serviceAccountName:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              key:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - bucket
                              - key
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          volume:
                            type: object
                            properties:
                              claimName:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                              path:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                    message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                type: string
                                maxLength: 512
                              file:
                                type: string
                                minLength: 1
                                maxLength: 512
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('/') && !self.endsWith('/') && !self.split('/').exists(part, part == '..' || part == '.' || part == '')"
                                    message: "name must be that of one stored snapshot below the bucket or the volume, such as zoo/today.gz: no leading slash, no .."
                            required:
                              - claimName
                              - file
                          sha256:
                            type: string
                            maxLength: 64
                            x-kubernetes-validations:
                              - rule: self.matches('^[0-9a-f]{64}$')
                                message: sha256 must be 64 hexadecimal digits in lower case, as sha256sum prints them
                          archive:
                            description: "Set if key or file is the directory of an archive: the point that the manifest asks for."
                            type: object
                            properties:
                              to:
                                x-kubernetes-validations:
                                  - rule: self.matches('^(latest|0x[0-9a-f]{1,16}|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?(Z|[-+][0-9]{2}:[0-9]{2}))$')
                                    message: to must be a time with its zone, such as 2026-05-04T14:02:00Z or 2026-05-04T16:02:00+02:00, a zxid such as 0x300000005, or latest
                                type: string
                                maxLength: 40
                              timeline:
                                x-kubernetes-validations:
                                  - rule: self.matches('^[A-Za-z0-9][-_A-Za-z0-9]*$')
                                    message: timeline must be an id from status.archive.ranges
                                type: string
                                maxLength: 64
                              allowEmpty:
                                type: boolean
                          checked:
                            description: What the check of the source found. Every member restores exactly this.
                            type: object
                            properties:
                              epoch:
                                type: integer
                                description: The first epoch of the new timeline.
                              zxid:
                                type: string
                                description: The last transaction that is restored.
                              timeline:
                                description: The timeline of the archive that has it.
                                type: string
                            required:
                              - epoch
                              - zxid
                      survivor:
                        description: "The member that the others get their data from: the survivor, or the one that has restored from a volume."
                        type: object
                        properties:
                          name:
                            type: string
                            description: Its pod.
                          zxid:
                            type: string
                            description: Its last transaction.
                        required:
                          - name
                          - zxid
                      toReinstate:
                        description: Members that could not start when a request was cancelled. Their volumes may have the cancelled timeline, so each returns to its old data before its server starts.
                        type: object
                        properties:
                          epoch:
                            type: integer
                            description: The first epoch of the cancelled timeline.
                          members:
                            type: array
                            items:
                              type: string
                            description: Their pods.
                        required:
                          - epoch
                          - members
                      epoch:
                        type: integer
                        description: The first epoch of the new timeline. No later request uses it again.
                      previousEpoch:
                        type: integer
                        description: The first epoch of the timeline before; 0 for that of the bootstrap.
                      replicas:
                        type: integer
                        description: How many pods of voters take part.
                      withoutVote:
                        description: Those of them that are set aside or had not joined yet.
                        type: array
                        items:
                          type: string
                      observers:
                        type: integer
                        description: How many observers take part.
                      startedAt:
                        type: string
                        format: date-time
                        description: When the request was accepted or rejected.
                      stoppedAt:
                        description: When the last member had ended.
                        type: string
                        format: date-time
                      endedAt:
                        description: When the request was completed or cancelled.
                        type: string
                        format: date-time
                    required:
                      - id
                      - token
                      - request
                      - phase
                      - epoch
                      - previousEpoch
                      - replicas
                      - observers
                      - startedAt
                    x-kubernetes-map-type: atomic
                  replacements:
                    description: The replacements that are not completed, and those of the last 24 hours.
                    type: array
                    items:
                      type: object
                      properties:
                        member:
                          type: string
                          description: The pod of the replaced member.
                        cause:
                          type: string
                          enum:
                            - Unresponsive
                            - Unschedulable
                            - Slow
                            - DataDiffers
                            - VolumeHangs
                            - MountFailed
                            - Requested
                          description: Why it is replaced.
                        phase:
                          type: string
                          enum:
                            - Replacing
                            - SetAside
                            - Returning
                            - Completed
                          description: "Replacing: a stand-in synchronizes and joins. SetAside: the stand-in has the place of the member. Returning: the member gets its place back."
                        startedAt:
                          type: string
                          format: date-time
                          description: When the replacement started.
                        servingSince:
                          description: Since when the member is in sync again, while it is set aside.
                          type: string
                          format: date-time
                        faultyClaimUid:
                          description: The UID of its claim, if the volume hung. The claim is deleted once the stand-in serves, unless the member is in sync again.
                          type: string
                      required:
                        - member
                        - cause
                        - phase
                        - startedAt
                  snapshotProblem:
                    description: Why the source of spec.bootstrap.restore or spec.restore cannot be restored.
                    type: object
                    properties:
                      observedGeneration:
                        type: integer
                        description: The generation of the manifest that names the snapshot.
                      detail:
                        type: string
                        maxLength: 1024
                        description: What is wrong with it.
                    required:
                      - observedGeneration
                      - detail
                  conditions:
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - type
                    description: True is the normal state, except for Scaling, Degraded, DiskSpaceLow, Hibernated and Paused.
                    type: array
                    items:
                      type: object
                      properties:
                        type:
                          type: string
                          maxLength: 64
                          description: The type of the condition, such as Ready.
                        status:
                          type: string
                          enum:
                            - "True"
                            - "False"
                            - Unknown
                          description: Whether the condition is met.
                        reason:
                          type: string
                          maxLength: 128
                          description: The reason as one CamelCase word, for programs.
                        message:
                          type: string
                          maxLength: 4096
                          description: The reason for people, and what to do.
                        lastTransitionTime:
                          type: string
                          format: date-time
                          description: When status last changed.
                        observedGeneration:
                          description: The generation of the manifest that the condition is about.
                          type: integer
                      required:
                        - type
                        - status
                        - reason
                        - message
                        - lastTransitionTime
                x-kubernetes-validations:
                  - rule: "!has(oldSelf.bootstrap) || has(self.bootstrap)"
                    message: "bootstrap cannot be removed: without it the operator would form the ensemble a second time"
            x-kubernetes-validations:
              - rule: size(self.metadata.name) <= 40
                message: "metadata.name must have 40 characters or fewer: the names of pods and volumes are made from it"
              - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                message: "metadata.name must begin with a letter and have only lower-case letters, digits and hyphens: it becomes part of host names"
              - rule: "!has(self.status) || !has(self.status.volumeSize) || !isQuantity(self.spec.storage.size) || quantity(self.spec.storage.size).compareTo(quantity(self.status.volumeSize)) >= 0"
                message: "storage.size cannot shrink below the size of the existing volumes: create a new cluster for smaller volumes"
                fieldPath: .spec.storage.size
              - rule: "!has(self.status) || !has(self.status.bootstrap) || self.status.bootstrap.phase != 'Completed' || has(self.spec.storage.storageClassName) == has(oldSelf.spec.storage.storageClassName) && (!has(self.spec.storage.storageClassName) || self.spec.storage.storageClassName == oldSelf.spec.storage.storageClassName)"
                message: "storage.storageClassName cannot be changed: existing volumes stay in their class; create a new cluster for another one"
                fieldPath: .spec.storage.storageClassName
              - rule: "!has(self.status) || !has(self.status.bootstrap) || self.status.bootstrap.phase != 'Completed' || (has(self.spec.clusterDomain) ? self.spec.clusterDomain : has(self.status.clusterDomain) ? self.status.clusterDomain : 'cluster.local') == (has(oldSelf.spec.clusterDomain) ? oldSelf.spec.clusterDomain : has(self.status.clusterDomain) ? self.status.clusterDomain : 'cluster.local')"
                message: "clusterDomain cannot be changed: it is part of the addresses of the members; keep the value of status.clusterDomain, or create a new cluster"
                fieldPath: .spec.clusterDomain
              - rule: "!has(oldSelf.spec.storage.transactionLog) || has(self.spec.storage.transactionLog)"
                message: "storage.transactionLog cannot be removed: its volumes have the newest writes; restore a backup into a new cluster"
                fieldPath: .spec.storage.transactionLog
              - rule: "!has(self.spec.bootstrap) || !has(self.spec.bootstrap.join) || self.spec.bootstrap.join.servers.all(line, [int('0' + line.find('[0-9]{1,3}')) - self.spec.serverIdOffset].all(id, id < 1 || id > 25))"
                message: "the 25 ids after serverIdOffset belong to this cluster, and a server of bootstrap.join has one of them: choose another offset, such as 30 or 60"
                fieldPath: .spec.serverIdOffset
              - rule: "('minSessionTimeout' in self.spec.config && string(self.spec.config['minSessionTimeout']).matches(r'^-?\\d{1,10}$') ? int(string(self.spec.config['minSessionTimeout'])) : 2 * self.spec.tickTimeMs) <= ('maxSessionTimeout' in self.spec.config && string(self.spec.config['maxSessionTimeout']).matches(r'^-?\\d{1,10}$') ? int(string(self.spec.config['maxSessionTimeout'])) : 20 * self.spec.tickTimeMs)"
                message: config.minSessionTimeout (default 2 * tickTimeMs) must not be above config.maxSessionTimeout (default 20 * tickTimeMs)
                fieldPath: .spec.config
              - rule: (!has(self.spec.volumeMounts) || self.spec.volumeMounts.all(m, m.name == 'data' || has(self.spec.volumes) && self.spec.volumes.exists(v, v.name == m.name))) && (!has(self.spec.sidecars) || self.spec.sidecars.all(c, (!has(c.volumeMounts) || c.volumeMounts.all(m, m.name == 'data' || has(self.spec.volumes) && self.spec.volumes.exists(v, v.name == m.name))))) && (!has(self.spec.initContainers) || self.spec.initContainers.all(c, (!has(c.volumeMounts) || c.volumeMounts.all(m, m.name == 'data' || has(self.spec.volumes) && self.spec.volumes.exists(v, v.name == m.name)))))
                message: "volumeMounts must name data or a volume of spec.volumes: add the volume, or correct the name"
                fieldPath: .spec.volumes
              - rule: "!has(self.spec.sidecars) || !has(self.spec.initContainers) || self.spec.sidecars.all(a, self.spec.initContainers.all(b, a.name != b.name))"
                message: "a sidecar and an init container must not have the same name: rename one"
                fieldPath: .spec.sidecars
              - rule: has(self.spec.clientAuthentication.caSecret) || self.spec.?bootstrap.?takeOver.?clientTls.hasValue() || self.spec.listeners.all(one, !('x509' in one.authentication))
                message: "authentication x509 needs clientAuthentication.caSecret: a Secret with the CA of the clients in ca.crt"
                fieldPath: .spec.listeners
              - rule: has(self.spec.clientAuthentication.usersSecret) || self.spec.listeners.all(one, one.authentication.all(scheme, scheme == 'x509' || scheme == 'sasl' && has(self.spec.clientAuthentication.kerberos)))
                message: "authentication sasl and digest need clientAuthentication.usersSecret: a Secret with a password for each user. For sasl, clientAuthentication.kerberos is enough"
                fieldPath: .spec.listeners
              - rule: self.spec.networkPolicy.enabled || self.spec.listeners.all(one, !has(one.allowFrom))
                message: "allowFrom has no effect without the NetworkPolicy: remove it, or set networkPolicy.enabled to true"
                fieldPath: .spec.listeners
              - rule: has(self.spec.multiCluster) == has(oldSelf.spec.multiCluster) && (!has(self.spec.multiCluster) || self.spec.multiCluster.domain == oldSelf.spec.multiCluster.domain)
                message: "multiCluster.domain cannot be added, changed or removed: it is part of the addresses of the members; create a new cluster"
                fieldPath: .spec.multiCluster
              - rule: "!has(self.spec.multiCluster) || size(self.spec.multiCluster.peerDomains) == 0 || has(self.spec.multiCluster.sessionSecret)"
                message: "peerDomains needs sessionSecret: a session must be valid in all clusters"
                fieldPath: .spec.multiCluster
              - rule: self.spec.?multiCluster.?sessionSecret.hasValue() == oldSelf.spec.?multiCluster.?sessionSecret.hasValue()
                message: "multiCluster.sessionSecret cannot be added or removed: the passwords of all sessions depend on it"
                fieldPath: .spec.multiCluster
              - rule: "!has(self.spec.multiCluster) || size(self.spec.multiCluster.peerDomains) == 0 || !self.spec.tls.enabled || has(self.spec.tls.issuerRef)"
                message: "multiCluster needs tls.issuerRef: the members of all clusters must have certificates of the same root CA"
                fieldPath: .spec.tls
              - rule: "!has(self.spec.multiCluster) || self.spec.tls.enabled == oldSelf.spec.tls.enabled"
                message: "tls.enabled cannot be changed with multiCluster: the members would lose contact with those of the other clusters"
                fieldPath: .spec.tls
              - rule: "!has(self.spec.multiCluster) || !self.spec.networkPolicy.enabled || has(self.spec.networkPolicy.members)"
                message: "multiCluster needs networkPolicy.members: list the networks from which the members and operators of the clusters connect"
                fieldPath: .spec.networkPolicy
              - rule: "!(!has(self.spec.multiCluster) || size(self.spec.multiCluster.peerDomains) == 0) || !has(self.spec.bootstrap) || !has(self.spec.bootstrap.join)"
                message: "bootstrap.join needs multiCluster with peerDomains: the domains of the other parts of the ensemble"
                fieldPath: .spec.bootstrap
              - rule: self.spec.?bootstrap.?takeOver.?statefulSet.orValue('') != self.metadata.name
                message: "the cluster needs another name than the StatefulSet that it takes over: both exist at the same time"
                fieldPath: .spec.bootstrap
              - rule: "!has(self.status) || !has(self.status.takeOver) || self.status.takeOver.stage == 'Reverted' || !oldSelf.spec.?bootstrap.?takeOver.hasValue() || self.status.takeOver.stage == 'Completed' && !self.spec.?bootstrap.?takeOver.hasValue() || self.spec.?bootstrap.?takeOver.?goal.orValue('') != '' && (!has(oldSelf.spec.bootstrap.takeOver.statefulSet) || has(self.spec.bootstrap.takeOver.statefulSet) && self.spec.bootstrap.takeOver.statefulSet == oldSelf.spec.bootstrap.takeOver.statefulSet) && (!has(oldSelf.spec.bootstrap.takeOver.servers) || has(self.spec.bootstrap.takeOver.servers) && self.spec.bootstrap.takeOver.servers == oldSelf.spec.bootstrap.takeOver.servers) && (has(self.spec.clusterDomain) ? self.spec.clusterDomain : has(self.status.clusterDomain) ? self.status.clusterDomain : 'cluster.local') == (has(oldSelf.spec.clusterDomain) ? oldSelf.spec.clusterDomain : has(self.status.clusterDomain) ? self.status.clusterDomain : 'cluster.local')"
                message: "the source and clusterDomain cannot be changed during a take-over: set goal to Revert first"
                fieldPath: .spec.bootstrap
              - rule: "!has(self.status) || !has(self.status.takeOver) || self.status.takeOver.stage == 'Reverted' || !oldSelf.spec.?bootstrap.?takeOver.hasValue() || self.status.takeOver.stage == 'Completed' && !self.spec.?bootstrap.?takeOver.hasValue() || !(self.status.takeOver.stage in ['Moving', 'Retiring', 'Securing', 'Completed']) || self.spec.?bootstrap.?takeOver.?goal.orValue('') == 'Complete'"
                message: "goal must stay Complete: the old servers are leaving, which cannot be reverted"
                fieldPath: .spec.bootstrap
              - rule: "!has(self.status) || !has(self.status.takeOver) || self.status.takeOver.stage == 'Reverted' || !oldSelf.spec.?bootstrap.?takeOver.hasValue() || self.status.takeOver.stage == 'Completed' && !self.spec.?bootstrap.?takeOver.hasValue() || self.spec.?bootstrap.?takeOver.?goal.orValue('') == 'Revert' || (self.spec.?bootstrap.?takeOver.?goal.orValue('') == 'Attach') == self.status.takeOver.attachOnly"
                message: "goal cannot be changed to or from Attach: set it to Revert first"
                fieldPath: .spec.bootstrap
              - rule: self.spec.?bootstrap.?takeOver.?goal.orValue('') == '' || !self.spec.hibernated || self.?status.?bootstrap.hasValue()
                message: "hibernated cannot be set during a take-over: use paused"
                fieldPath: .spec.hibernated
              - rule: self.spec.?bootstrap.?takeOver.?goal.orValue('') == '' || self.?status.?bootstrap.hasValue() || self.spec.listeners.exists(one, one.port == 2181 && (self.spec.?bootstrap.?takeOver.?clientTls.hasValue() || one.tls != 'Required' && !('x509' in one.authentication)) && (size(one.authentication) == 0 || 'x509' in one.authentication || 'sasl' in one.authentication && (has(self.spec.clientAuthentication.usersSecret) || has(self.spec.clientAuthentication.kerberos))))
                message: "a take-over needs a listener on port 2181 that admits the operator: it may require TLS or x509 only with takeOver.clientTls, and sasl only with usersSecret or kerberos"
                fieldPath: .spec.listeners
              - rule: self.spec.tls.enabled || self.spec.?bootstrap.?takeOver.?goal.orValue('') in ['', 'Attach', 'Revert'] || self.?status.?takeOver.?stage.orValue('') == 'Completed' || !has(self.spec.bootstrap.takeOver.quorumTls) && !has(self.spec.bootstrap.takeOver.quorumJaas)
                message: "quorumTls and quorumJaas need tls.enabled: the members change from the source's credentials to their own certificates"
                fieldPath: .spec.tls
              - rule: self.spec.tls.enabled || self.spec.?bootstrap.?takeOver.?goal.orValue('') in ['', 'Attach', 'Revert'] || self.?status.?takeOver.?stage.orValue('') == 'Completed' || !has(self.spec.bootstrap.takeOver.quorumKerberos)
                message: "quorumKerberos needs tls.enabled: the members change from the source's credentials to their own certificates"
                fieldPath: .spec.tls
              - rule: self.spec.serverIdOffset == oldSelf.spec.serverIdOffset || oldSelf.spec.?bootstrap.?takeOver.hasValue() && !self.?status.?bootstrap.hasValue() && (!self.?status.?takeOver.hasValue() || self.status.takeOver.servers.exists(server, server.id > oldSelf.spec.serverIdOffset))
                message: "serverIdOffset cannot be changed: a member's id is written into its data; make a new cluster"
                fieldPath: .spec.serverIdOffset
              - rule: "!has(self.spec.restore) || !has(self.spec.recover)"
                message: "restore and recover cannot both be set: remove the earlier request"
                fieldPath: .spec.restore
              - rule: has(self.spec.archive) || !self.spec.?restore.?archive.hasValue() || has(self.spec.restore.archive.destination)
                message: "restore.archive needs a destination without spec.archive: name one, or remove the restore"
                fieldPath: .spec.restore
              - rule: has(self.spec.archive) || !self.spec.?bootstrap.?restore.?archive.hasValue() || has(self.spec.bootstrap.restore.archive.destination)
                message: "bootstrap.restore.archive needs a destination without spec.archive: name one, or remove the restore"
                fieldPath: .spec.bootstrap.restore
              - rule: "!self.spec.?tenants.?listener.hasValue() || self.spec.listeners.exists(one, one.name == self.spec.tenants.listener && (size(one.authentication) == 0 || one.authentication.exists(scheme, scheme != 'x509')))"
                message: "tenants.listener must name one of spec.listeners that accepts passwords: one without authentication, or with sasl or digest"
                fieldPath: .spec.tenants.listener
              - rule: "!self.spec.paused || !oldSelf.spec.paused || self.spec.hibernated == oldSelf.spec.hibernated"
                message: "hibernated cannot be changed while paused is set: set paused to false first"
                fieldPath: .spec.hibernated
              - rule: "!has(self.status) || !has(self.status.bootstrap) || self.status.?takeOver.?stage.orValue('') == 'Completed' && (!has(self.spec.bootstrap) || oldSelf.spec.?bootstrap.?takeOver.hasValue() && has(self.spec.bootstrap.takeOver)) || (has(self.spec.bootstrap) == has(oldSelf.spec.bootstrap) && (!has(self.spec.bootstrap) || self.spec.bootstrap == oldSelf.spec.bootstrap)) || self.status.bootstrap.phase == 'Completed' && oldSelf.spec.?bootstrap.?restore.hasValue() && (!has(self.spec.bootstrap) || self.spec.?bootstrap.?restore.?archive.hasValue() && oldSelf.spec.?bootstrap.?restore.?archive.hasValue() && (has(self.spec.bootstrap.restore.archive.destination) ? has(oldSelf.spec.bootstrap.restore.archive.destination) && self.spec.bootstrap.restore.archive.destination == oldSelf.spec.bootstrap.restore.archive.destination : !has(oldSelf.spec.bootstrap.restore.archive.destination)) && (has(self.spec.bootstrap.restore.archive.clusterName) ? has(oldSelf.spec.bootstrap.restore.archive.clusterName) && self.spec.bootstrap.restore.archive.clusterName == oldSelf.spec.bootstrap.restore.archive.clusterName : !has(oldSelf.spec.bootstrap.restore.archive.clusterName)) && (has(self.spec.bootstrap.restore.archive.clusterNamespace) ? has(oldSelf.spec.bootstrap.restore.archive.clusterNamespace) && self.spec.bootstrap.restore.archive.clusterNamespace == oldSelf.spec.bootstrap.restore.archive.clusterNamespace : !has(oldSelf.spec.bootstrap.restore.archive.clusterNamespace)) && (has(self.spec.bootstrap.restore.archive.to) ? has(oldSelf.spec.bootstrap.restore.archive.to) && self.spec.bootstrap.restore.archive.to == oldSelf.spec.bootstrap.restore.archive.to : !has(oldSelf.spec.bootstrap.restore.archive.to)) && (has(self.spec.bootstrap.restore.archive.timeline) ? has(oldSelf.spec.bootstrap.restore.archive.timeline) && self.spec.bootstrap.restore.archive.timeline == oldSelf.spec.bootstrap.restore.archive.timeline : !has(oldSelf.spec.bootstrap.restore.archive.timeline)))"
                message: "bootstrap cannot be changed once the bootstrap has started: use spec.restore to restore another snapshot"
                fieldPath: .spec.bootstrap
              - rule: "!self.spec.hibernated || self.spec.replicas == oldSelf.spec.replicas"
                message: "replicas cannot be changed while hibernated is set: it takes a quorum to add or remove members; set hibernated to false first"
                fieldPath: .spec.replicas
              - rule: "!self.spec.hibernated || self.spec.observers.replicas == oldSelf.spec.observers.replicas"
                message: "observers.replicas cannot be changed while hibernated is set: set hibernated to false first"
                fieldPath: .spec.observers.replicas
              - rule: self.spec.observers.replicas == 0 || self.spec.serverIdOffset + 25 <= 254
                message: "observers need serverIdOffset to be 229 or less: their ids come after those of the voters, and ids end at 254"
                fieldPath: .spec.observers.replicas
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: coordinationbackups.zabkeeper.dev
    labels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: crds
  spec:
    group: zabkeeper.dev
    scope: Namespaced
    names:
      kind: CoordinationBackup
      listKind: CoordinationBackupList
      plural: coordinationbackups
      singular: coordinationbackup
      shortNames:
        - cb
      categories:
        - zabkeeper
    versions:
      - name: v1alpha1
        served: true
        storage: true
        subresources:
          status: {}
        additionalPrinterColumns:
          - name: Cluster
            type: string
            jsonPath: .spec.clusterRef.name
          - name: Phase
            type: string
            jsonPath: .status.phase
          - name: Zxid
            type: string
            jsonPath: .status.zxid
          - name: Znodes
            type: integer
            jsonPath: .status.znodes
          - name: Bytes
            type: integer
            jsonPath: .status.sizeBytes
            description: Size of the stored file, which is compressed
          - name: Completed
            type: date
            jsonPath: .status.completedAt
          - name: Age
            type: date
            jsonPath: .metadata.creationTimestamp
          - name: Location
            type: string
            jsonPath: .status.location
            priority: 1
          - name: Message
            type: string
            jsonPath: .status.message
        schema:
          openAPIV3Schema:
            type: object
            description: One backup of a CoordinationCluster, stored in a bucket or on a volume.
            required:
              - spec
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                type: object
                properties:
                  clusterRef:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 40
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: clusterRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                        description: A CoordinationCluster of this namespace.
                    required:
                      - name
                    description: The cluster to back up.
                    x-kubernetes-validations:
                      - rule: self == oldSelf
                        message: "clusterRef cannot be changed: create another CoordinationBackup"
                  destination:
                    type: object
                    properties:
                      s3:
                        type: object
                        properties:
                          bucket:
                            type: string
                            maxLength: 63
                            description: The bucket. It must exist.
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                          prefix:
                            description: The prefix of the object names.
                            x-kubernetes-validations:
                              - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                            type: string
                            maxLength: 512
                          endpoint:
                            description: "The URL of the S3 server. Default: Amazon S3."
                            x-kubernetes-validations:
                              - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                            type: string
                            maxLength: 512
                          region:
                            description: "The region of the bucket. Default: us-east-1."
                            x-kubernetes-validations:
                              - rule: self.matches('^[-a-z0-9]+$')
                                message: s3.region must be the name of a region, such as eu-central-1
                            type: string
                            maxLength: 64
                          forcePathStyle:
                            description: Puts the bucket into the path instead of the host name. Many S3 servers other than Amazon need it.
                            type: boolean
                          credentialsSecretRef:
                            description: "A Secret of this namespace with the keys accessKeyId, secretAccessKey and, if needed, sessionToken. Default: the identity of the pods, see serviceAccountName."
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: The name of the Secret.
                            required:
                              - name
                          serviceAccountName:
                            description: The ServiceAccount of the pods that store, read and remove snapshots, for identities that a cloud gives to ServiceAccounts (IRSA, workload identity).
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                            type: string
                            maxLength: 253
                          caBundle:
                            description: Further CA certificates to trust, in PEM format.
                            x-kubernetes-validations:
                              - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                            type: string
                            maxLength: 65536
                        required:
                          - bucket
                        description: A bucket on Amazon S3 or another server with its protocol.
                      azure:
                        description: A container of Azure Blob Storage.
                        type: object
                        properties:
                          account:
                            type: string
                            maxLength: 24
                            pattern: ^[a-z0-9]{3,}$
                            description: The name of the storage account.
                          container:
                            type: string
                            maxLength: 63
                            pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                            description: The container. It must exist.
                          prefix:
                            description: The prefix of the object names.
                            type: string
                            maxLength: 512
                            pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                          endpoint:
                            description: "The URL of the service. Default: the public cloud."
                            type: string
                            maxLength: 512
                            pattern: ^https?://[-.:\w\[\]]+/?\w*$
                          credentialsSecretRef:
                            description: A Secret of this namespace with the key accountKey.
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                description: The name of the Secret.
                            required:
                              - name
                          serviceAccountName:
                            description: A ServiceAccount with a workload identity.
                            type: string
                            maxLength: 253
                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                        required:
                          - account
                          - container
                        x-kubernetes-validations:
                          - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                            message: set serviceAccountName or credentialsSecretRef
                      gcs:
                        description: A bucket of Google Cloud Storage.
                        type: object
                        properties:
                          bucket:
                            type: string
                            maxLength: 222
                            pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                            description: The bucket, without gs://. It must exist.
                          prefix:
                            description: The prefix of the object names.
                            type: string
                            maxLength: 512
                            pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                          endpoint:
                            description: "The URL of the service. Default: the public cloud."
                            type: string
                            maxLength: 512
                            pattern: ^https?://[-.:\w\[\]]+/?\w*$
                          credentialsSecretRef:
                            description: A Secret of this namespace with the key key.json.
                            type: object
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                description: The name of the Secret.
                            required:
                              - name
                          serviceAccountName:
                            description: A ServiceAccount with a workload identity.
                            type: string
                            maxLength: 253
                            pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                        required:
                          - bucket
                        x-kubernetes-validations:
                          - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                            message: set serviceAccountName or credentialsSecretRef
                      volume:
                        type: object
                        properties:
                          claimName:
                            type: string
                            maxLength: 253
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: A PersistentVolumeClaim of this namespace that the user of the members can write to.
                          path:
                            description: "A directory on the volume. Default: its root."
                            x-kubernetes-validations:
                              - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                            type: string
                            maxLength: 512
                        required:
                          - claimName
                        description: A volume of this namespace.
                    x-kubernetes-validations:
                      - rule: "[has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                        message: destination must have exactly one of s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                    description: Where the snapshot is stored.
                  activeDeadlineSeconds:
                    default: 3600
                    description: "How long the backup may take in seconds, with all attempts and the time that a pod needs to start. After that it fails. Default: 3600."
                    x-kubernetes-validations:
                      - rule: self >= 10 && self <= 604800
                        message: activeDeadlineSeconds must be between 10 seconds and 604800 (a week)
                      - rule: self == oldSelf
                        message: "activeDeadlineSeconds cannot be changed: create another CoordinationBackup"
                    type: integer
                  deletionPolicy:
                    default: Retain
                    description: "What happens to the stored snapshot when this resource is deleted. Can be changed at any time. Default: Retain."
                    type: string
                    enum:
                      - Retain
                      - Delete
                required:
                  - clusterRef
                  - destination
                x-kubernetes-validations:
                  - rule: self.destination == oldSelf.destination
                    message: "destination cannot be changed: it says where the snapshot is; create another CoordinationBackup"
                    fieldPath: .destination
              status:
                type: object
                properties:
                  observedGeneration:
                    description: The generation of the manifest that this status is about.
                    type: integer
                  phase:
                    description: The progress in one word.
                    type: string
                    enum:
                      - Pending
                      - Running
                      - Complete
                      - Failed
                      - Deleting
                  message:
                    description: What is wrong and what to do about it; not set while the backup goes as it should.
                    type: string
                  startedAt:
                    description: When the first attempt started.
                    type: string
                    format: date-time
                  completedAt:
                    description: When the stored snapshot was verified.
                    type: string
                    format: date-time
                  location:
                    description: "Where the snapshot is: s3://BUCKET/KEY or azure://ACCOUNT/CONTAINER/KEY or gs://BUCKET/KEY or volume://CLAIM/FILE."
                    type: string
                  sizeBytes:
                    description: The size of the stored file, which is compressed.
                    type: integer
                  sha256:
                    description: The SHA-256 of the stored file in hexadecimal.
                    type: string
                  zxid:
                    description: The last transaction in the snapshot, such as 0x300000005.
                    type: string
                  znodes:
                    description: The number of znodes.
                    type: integer
                  digest:
                    description: ZooKeeper's digest of the tree (version 2).
                    type: string
                  clusterUid:
                    description: The UID of the cluster. Retention counts the backups of each UID separately.
                    type: string
                  serverVersion:
                    description: The version of the server that sent the snapshot.
                    type: string
                  member:
                    description: The member that sent the snapshot.
                    type: string
                  podProblem:
                    description: Why the pod that takes the snapshot cannot start.
                    type: object
                    properties:
                      problem:
                        type: string
                        enum:
                          - PodRejected
                          - PodStuckTerminating
                          - Unschedulable
                          - ImageUnavailable
                          - PodConfigInvalid
                          - ServerConfigInvalid
                          - DataCorrupt
                          - DiskFull
                          - OutOfMemory
                          - MountFailed
                          - ContainerFailed
                          - NotReady
                        description: What is wrong, as one CamelCase word.
                      detail:
                        type: string
                        maxLength: 1024
                        description: The words of Kubernetes.
                    required:
                      - problem
                      - detail
                  conditions:
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - type
                    description: "Complete: True once the stored snapshot is verified."
                    type: array
                    items:
                      type: object
                      properties:
                        type:
                          type: string
                          maxLength: 64
                          description: The type of the condition, such as Ready.
                        status:
                          type: string
                          enum:
                            - "True"
                            - "False"
                            - Unknown
                          description: Whether the condition is met.
                        reason:
                          type: string
                          maxLength: 128
                          description: The reason as one CamelCase word, for programs.
                        message:
                          type: string
                          maxLength: 4096
                          description: The reason for people, and what to do.
                        lastTransitionTime:
                          type: string
                          format: date-time
                          description: When status last changed.
                        observedGeneration:
                          description: The generation of the manifest that the condition is about.
                          type: integer
                      required:
                        - type
                        - status
                        - reason
                        - message
                        - lastTransitionTime
            x-kubernetes-validations:
              - rule: size(self.metadata.name) <= 63
                message: "metadata.name must have 63 characters or fewer: it becomes a label"
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: coordinationbackupschedules.zabkeeper.dev
    labels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: crds
  spec:
    group: zabkeeper.dev
    scope: Namespaced
    names:
      kind: CoordinationBackupSchedule
      listKind: CoordinationBackupScheduleList
      plural: coordinationbackupschedules
      singular: coordinationbackupschedule
      shortNames:
        - cbs
      categories:
        - zabkeeper
    versions:
      - name: v1alpha1
        served: true
        storage: true
        subresources:
          status: {}
        additionalPrinterColumns:
          - name: Cluster
            type: string
            jsonPath: .spec.backupTemplate.clusterRef.name
          - name: Schedule
            type: string
            jsonPath: .spec.schedule
          - name: Suspended
            type: boolean
            jsonPath: .spec.suspend
          - name: Backups
            type: integer
            jsonPath: .status.backups
          - name: Last
            type: date
            jsonPath: .status.lastSuccessfulTime
            description: Start of the newest complete backup
          - name: Next
            type: string
            jsonPath: .status.nextScheduleTime
          - name: Age
            type: date
            jsonPath: .metadata.creationTimestamp
          - name: Message
            type: string
            jsonPath: .status.message
        schema:
          openAPIV3Schema:
            type: object
            description: Repeated backups of a CoordinationCluster, with retention.
            required:
              - spec
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                type: object
                properties:
                  schedule:
                    type: string
                    maxLength: 256
                    description: "When to back up, in cron format: minute, hour, day of the month, month, day of the week; or @hourly, @daily, @weekly, @monthly."
                    x-kubernetes-validations:
                      - rule: self.matches('^@(hourly|daily|weekly|monthly|yearly|annually|midnight)$') || self.matches('^[^[:space:]]+( [^[:space:]]+){4}$')
                        message: schedule must be the five fields of cron separated by single spaces, such as 30 2 * * * (every day at 2:30), or @hourly, @daily, @weekly, @monthly
                      - rule: self.split(' ').size() != 5 || self.split(' ')[0].matches('^(?i:([*](/([1-9]|[1-5][0-9]|60))?|[0-5]?[0-9](-[0-5]?[0-9](/([1-9]|[1-5][0-9]|60))?)?)(,([*](/([1-9]|[1-5][0-9]|60))?|[0-5]?[0-9](-[0-5]?[0-9](/([1-9]|[1-5][0-9]|60))?)?))*)$')
                        message: "schedule: the minute must be 0 to 59, as a value, a list (1,3), a range (1-5) or a step (*/2)"
                      - rule: self.split(' ').size() != 5 || self.split(' ')[1].matches('^(?i:([*](/([1-9]|1[0-9]|2[0-4]))?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3])(/([1-9]|1[0-9]|2[0-4]))?)?)(,([*](/([1-9]|1[0-9]|2[0-4]))?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3])(/([1-9]|1[0-9]|2[0-4]))?)?))*)$')
                        message: "schedule: the hour must be 0 to 23, as a value, a list (1,3), a range (1-5) or a step (*/2)"
                      - rule: self.split(' ').size() != 5 || self.split(' ')[2].matches('^(?i:([*](/([1-9]|[12][0-9]|3[01]))?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01])(/([1-9]|[12][0-9]|3[01]))?)?|L)(,([*](/([1-9]|[12][0-9]|3[01]))?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01])(/([1-9]|[12][0-9]|3[01]))?)?|L))*)$')
                        message: "schedule: the day of the month must be 1 to 31, or L for the last day, as a value, a list (1,3), a range (1-5) or a step (*/2)"
                      - rule: self.split(' ').size() != 5 || self.split(' ')[3].matches('^(?i:([*](/([1-9]|1[0-2]))?|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(/([1-9]|1[0-2]))?)?)(,([*](/([1-9]|1[0-2]))?|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(/([1-9]|1[0-2]))?)?))*)$')
                        message: "schedule: the month must be 1 to 12, or JAN to DEC, as a value, a list (1,3), a range (1-5) or a step (*/2)"
                      - rule: self.split(' ').size() != 5 || self.split(' ')[4].matches('^(?i:([*](/[1-7])?|(0?[0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-(0?[0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(/[1-7])?)?)(,([*](/[1-7])?|(0?[0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-(0?[0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(/[1-7])?)?))*)$')
                        message: "schedule: the day of the week must be 0 (Sunday) to 7 (Sunday), or SUN to SAT, as a value, a list (1,3), a range (1-5) or a step (*/2)"
                      - rule: self.findAll('[0-9]+-[0-9]+').all(range, int(range.split('-')[0]) <= int(range.split('-')[1]))
                        message: "schedule: a range must begin with the smaller value, such as 1-5"
                  timeZone:
                    default: Etc/UTC
                    description: "The time zone of the schedule, as named in the IANA database. Default: Etc/UTC."
                    x-kubernetes-validations:
                      - rule: self.matches('^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+)*$') && self != 'Local'
                        message: timeZone must be a name of the IANA database such as Europe/Berlin or Etc/UTC, and no offset
                      - rule: self == 'Etc/UTC' || timestamp('2000-01-01T00:00:00Z').getHours(self) >= 0
                        message: timeZone must be a name of the IANA database such as Europe/Berlin or Etc/UTC
                    type: string
                    maxLength: 64
                  suspend:
                    default: false
                    description: "While true, no backup is created. Retention still applies. Default: false."
                    type: boolean
                  startingDeadlineSeconds:
                    default: 3600
                    description: "How many seconds late a backup may start, for instance after the operator was down. Only the last missed one is made up for. Default: 3600."
                    x-kubernetes-validations:
                      - rule: self >= 1 && self <= 604800
                        message: startingDeadlineSeconds must be between 1 second and 604800 (a week)
                    type: integer
                  concurrencyPolicy:
                    default: Forbid
                    description: "Forbid: a backup is skipped while another one of this schedule is running. Allow: both run, but a backup is still skipped while another one with the same spec is Pending. Default: Forbid."
                    type: string
                    enum:
                      - Forbid
                      - Allow
                  retention:
                    type: object
                    properties:
                      maxCount:
                        description: "How many complete backups to keep for each cluster. One that was deleted and created again counts as another. Default: unlimited."
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 1000
                            message: "retention.maxCount must be between 1 and 1000: to keep all backups, leave it out"
                        type: integer
                      maxAge:
                        description: "The maximum age of backups in hours, days or weeks: 36h, 30d, 8w. Default: unlimited."
                        x-kubernetes-validations:
                          - rule: self.matches('^[1-9][0-9]{0,4}[hdw]$')
                            message: retention.maxAge must be hours, days or weeks, such as 36h, 30d or 8w
                        type: string
                        maxLength: 16
                    description: Which backups are deleted, with their snapshots. The newest complete backup of each cluster is always kept, and so is one that a new cluster still has to restore (spec.bootstrap.restore). All are kept where it is not set.
                  backupTemplate:
                    type: object
                    properties:
                      clusterRef:
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 40
                            x-kubernetes-validations:
                              - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                message: clusterRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                            description: A CoordinationCluster of this namespace.
                        required:
                          - name
                        description: The cluster to back up.
                      destination:
                        type: object
                        properties:
                          s3:
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 63
                                description: The bucket. It must exist.
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$')
                                    message: "s3.bucket must be the name of a bucket alone, 3 to 63 lower-case letters, digits, dots and hyphens, such as my-backups: no s3:// and no path; what comes before the object names goes into s3.prefix"
                              prefix:
                                description: The prefix of the object names.
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$')
                                    message: s3.prefix must be letters, digits, - _ . and single slashes between them, such as team/zookeeper, without a slash at either end
                                type: string
                                maxLength: 512
                              endpoint:
                                description: "The URL of the S3 server. Default: Amazon S3."
                                x-kubernetes-validations:
                                  - rule: self.matches('^https?://[^/?#[:space:]]+/?$')
                                    message: s3.endpoint must be the URL of a server without a path, such as https://s3.example.com or http://minio.storage:9000
                                type: string
                                maxLength: 512
                              region:
                                description: "The region of the bucket. Default: us-east-1."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-a-z0-9]+$')
                                    message: s3.region must be the name of a region, such as eu-central-1
                                type: string
                                maxLength: 64
                              forcePathStyle:
                                description: Puts the bucket into the path instead of the host name. Many S3 servers other than Amazon need it.
                                type: boolean
                              credentialsSecretRef:
                                description: "A Secret of this namespace with the keys accessKeyId, secretAccessKey and, if needed, sessionToken. Default: the identity of the pods, see serviceAccountName."
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                        message: s3.credentialsSecretRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: The ServiceAccount of the pods that store, read and remove snapshots, for identities that a cloud gives to ServiceAccounts (IRSA, workload identity).
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')
                                    message: s3.serviceAccountName must be the name of a ServiceAccount of this namespace, of lower-case letters, digits, dots and hyphens, such as backups
                                type: string
                                maxLength: 253
                              caBundle:
                                description: Further CA certificates to trust, in PEM format.
                                x-kubernetes-validations:
                                  - rule: self.startsWith('-----BEGIN CERTIFICATE-----')
                                    message: "s3.caBundle must be certificates in PEM: it begins with -----BEGIN CERTIFICATE-----"
                                type: string
                                maxLength: 65536
                            required:
                              - bucket
                            description: A bucket on Amazon S3 or another server with its protocol.
                          azure:
                            description: A container of Azure Blob Storage.
                            type: object
                            properties:
                              account:
                                type: string
                                maxLength: 24
                                pattern: ^[a-z0-9]{3,}$
                                description: The name of the storage account.
                              container:
                                type: string
                                maxLength: 63
                                pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                                description: The container. It must exist.
                              prefix:
                                description: The prefix of the object names.
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                description: "The URL of the service. Default: the public cloud."
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                description: A Secret of this namespace with the key accountKey.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: A ServiceAccount with a workload identity.
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                            required:
                              - account
                              - container
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          gcs:
                            description: A bucket of Google Cloud Storage.
                            type: object
                            properties:
                              bucket:
                                type: string
                                maxLength: 222
                                pattern: ^[a-z0-9][-_.a-z0-9]+[a-z0-9]$
                                description: The bucket, without gs://. It must exist.
                              prefix:
                                description: The prefix of the object names.
                                type: string
                                maxLength: 512
                                pattern: ^[-\w][-.\w]*(/[-\w][-.\w]*)*$
                              endpoint:
                                description: "The URL of the service. Default: the public cloud."
                                type: string
                                maxLength: 512
                                pattern: ^https?://[-.:\w\[\]]+/?\w*$
                              credentialsSecretRef:
                                description: A Secret of this namespace with the key key.json.
                                type: object
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    description: The name of the Secret.
                                required:
                                  - name
                              serviceAccountName:
                                description: A ServiceAccount with a workload identity.
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                            required:
                              - bucket
                            x-kubernetes-validations:
                              - rule: has(self.credentialsSecretRef) || has(self.serviceAccountName)
                                message: set serviceAccountName or credentialsSecretRef
                          volume:
                            type: object
                            properties:
                              claimName:
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                    message: volume.claimName must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                                description: A PersistentVolumeClaim of this namespace that the user of the members can write to.
                              path:
                                description: "A directory on the volume. Default: its root."
                                x-kubernetes-validations:
                                  - rule: self.matches('^[-_.A-Za-z0-9]+(/[-_.A-Za-z0-9]+)*$') && !self.split('/').exists(part, part == '..' || part == '.')
                                    message: "volume.path must be a directory on the volume such as backups/zoo: relative, without .. and without a slash at either end"
                                type: string
                                maxLength: 512
                            required:
                              - claimName
                            description: A volume of this namespace.
                        x-kubernetes-validations:
                          - rule: "[has(self.s3), has(self.azure), has(self.gcs), has(self.volume)].filter(isSet, isSet).size() == 1"
                            message: destination must have exactly one of s3 (a bucket), azure (Blob Storage), gcs (Cloud Storage) and volume (a PersistentVolumeClaim)
                        description: Where the snapshot is stored.
                      activeDeadlineSeconds:
                        default: 3600
                        description: "How long the backup may take in seconds, with all attempts and the time that a pod needs to start. After that it fails. Default: 3600."
                        x-kubernetes-validations:
                          - rule: self >= 10 && self <= 604800
                            message: activeDeadlineSeconds must be between 10 seconds and 604800 (a week)
                        type: integer
                      deletionPolicy:
                        default: Delete
                        description: "What happens to a stored snapshot when its CoordinationBackup is deleted, by retention or by hand. Default: Delete."
                        type: string
                        enum:
                          - Retain
                          - Delete
                    required:
                      - clusterRef
                      - destination
                    description: The CoordinationBackups that are created.
                required:
                  - schedule
                  - backupTemplate
              status:
                type: object
                properties:
                  observedGeneration:
                    description: The generation of the manifest that this status is about.
                    type: integer
                  message:
                    description: What is wrong and what to do about it; not set while backups succeed as the schedule says.
                    type: string
                  lastScheduleTime:
                    description: The last time for which a backup was created or deliberately skipped.
                    type: string
                    format: date-time
                  nextScheduleTime:
                    description: The time of the next backup; not set while spec.suspend is true.
                    type: string
                    format: date-time
                  effectiveSchedule:
                    description: The schedule that the times follow.
                    type: object
                    properties:
                      schedule:
                        type: string
                        description: The value of spec.schedule.
                      timeZone:
                        type: string
                        description: The value of spec.timeZone.
                      since:
                        type: string
                        format: date-time
                        description: Since when these values apply. Earlier times are not made up for.
                    required:
                      - schedule
                      - timeZone
                      - since
                  inForce:
                    description: The former name of effectiveSchedule.
                    type: object
                    properties:
                      schedule:
                        type: string
                        description: The value of spec.schedule.
                      timeZone:
                        type: string
                        description: The value of spec.timeZone.
                      since:
                        type: string
                        format: date-time
                        description: Since when these values apply. Earlier times are not made up for.
                    required:
                      - schedule
                      - timeZone
                      - since
                  lastBackup:
                    description: The newest complete backup.
                    type: string
                  lastSuccessfulTime:
                    description: When that backup started.
                    type: string
                    format: date-time
                  backups:
                    description: How many backups of this schedule exist, in any phase.
                    type: integer
                  conditions:
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - type
                    description: "Active: True while backups are created as the schedule says, and the last one has not failed."
                    type: array
                    items:
                      type: object
                      properties:
                        type:
                          type: string
                          maxLength: 64
                          description: The type of the condition, such as Ready.
                        status:
                          type: string
                          enum:
                            - "True"
                            - "False"
                            - Unknown
                          description: Whether the condition is met.
                        reason:
                          type: string
                          maxLength: 128
                          description: The reason as one CamelCase word, for programs.
                        message:
                          type: string
                          maxLength: 4096
                          description: The reason for people, and what to do.
                        lastTransitionTime:
                          type: string
                          format: date-time
                          description: When status last changed.
                        observedGeneration:
                          description: The generation of the manifest that the condition is about.
                          type: integer
                      required:
                        - type
                        - status
                        - reason
                        - message
                        - lastTransitionTime
            x-kubernetes-validations:
              - rule: size(self.metadata.name) <= 48
                message: "metadata.name must have 48 characters or fewer: the names of its backups add the time to it"
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: coordinationtenants.zabkeeper.dev
    labels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: crds
  spec:
    group: zabkeeper.dev
    scope: Namespaced
    names:
      kind: CoordinationTenant
      listKind: CoordinationTenantList
      plural: coordinationtenants
      singular: coordinationtenant
      shortNames:
        - ct
      categories:
        - zabkeeper
    versions:
      - name: v1alpha1
        served: true
        storage: true
        subresources:
          status: {}
        additionalPrinterColumns:
          - name: Cluster
            type: string
            jsonPath: .spec.clusterRef.name
          - name: Ready
            type: string
            jsonPath: .status.conditions[?(@.type=="Ready")].status
          - name: Znodes
            type: integer
            jsonPath: .status.usage.znodes
          - name: Max-Znodes
            type: integer
            jsonPath: .status.limits.znodes
          - name: Bytes
            type: integer
            jsonPath: .status.usage.bytes
          - name: Max-Bytes
            type: integer
            jsonPath: .status.limits.bytes
          - name: Age
            type: date
            jsonPath: .metadata.creationTimestamp
          - name: Root
            type: string
            jsonPath: .status.root
            priority: 1
          - name: Message
            type: string
            jsonPath: .status.message
        schema:
          openAPIV3Schema:
            type: object
            description: The root, the login and the limits of one application in a CoordinationCluster.
            required:
              - spec
            properties:
              apiVersion:
                type: string
              kind:
                type: string
              metadata:
                type: object
              spec:
                type: object
                properties:
                  clusterRef:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 40
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                            message: clusterRef.name must be a name of lower-case letters, digits, '-' and '.', and begin and end with a letter or digit
                        description: The name of the CoordinationCluster.
                      namespace:
                        description: "Its namespace. Default: that of the tenant."
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: "clusterRef.namespace must be the name of one namespace: lower-case letters, digits and '-', without patterns"
                    required:
                      - name
                    description: The ensemble. Cannot be changed.
                  limits:
                    description: "The limits of the tenant. Default: the largest ones that the cluster allows this namespace."
                    type: object
                    properties:
                      znodes:
                        description: The most znodes, with the root.
                        type: integer
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 1000000000
                            message: must be between 1 and 1000000000, or left out
                      bytes:
                        description: The most bytes of paths, data and ACLs, such as 50Mi.
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: isQuantity(self) && quantity(self).compareTo(quantity('1k')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                            message: must be an amount between 1k and 1Ti, such as 50Mi
                      connections:
                        description: The most connections to each member.
                        type: integer
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 1000000000
                            message: must be between 1 and 1000000000, or left out
                      watches:
                        description: The most watched paths on each member.
                        type: integer
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 1000000000
                            message: must be between 1 and 1000000000, or left out
                      requestsPerSecond:
                        description: Further requests to a member wait.
                        type: integer
                        x-kubernetes-validations:
                          - rule: self >= 1 && self <= 1000000000
                            message: must be between 1 and 1000000000, or left out
                  passwordVersions:
                    default:
                      - 1
                    description: The valid passwords, by number. The Secret has the highest. To rotate, change [1] to [1, 2], restart the application, and then change it to [2].
                    x-kubernetes-validations:
                      - rule: size(self) == 1 || size(self) == 2 && self[0] != self[1]
                        message: "passwordVersions must have one number, or two different ones during a rotation: remove the lowest"
                      - rule: self.all(one, one >= 1 && one <= 1000000000)
                        message: passwordVersions must be between 1 and 1000000000
                      - rule: self.all(one, one in oldSelf || oldSelf.all(old, one > old))
                        message: "a password that has ended cannot return: add a higher number to passwordVersions"
                    maxItems: 8
                    type: array
                    items:
                      type: integer
                  root:
                    description: Another root than /tenants/NAMESPACE.NAME, such as an existing subtree. It needs an entry in spec.tenants.adoptions of the cluster. Cannot be changed.
                    type: string
                    maxLength: 512
                    x-kubernetes-validations:
                      - rule: self.matches('^(/[.]*[-_a-zA-Z0-9][-_.a-zA-Z0-9]*)+$')
                        message: root must be a path such as /kafka, of letters, digits, '-', '_' and '.', without a slash at its end
                      - rule: "!self.matches('^/(zoo)?keeper(/|$)')"
                        message: "root cannot be in /zookeeper or /keeper, which belong to the servers: choose another path"
                  user:
                    description: Another user than NAMESPACE.NAME, such as the one in the sasl ACLs of an existing subtree. It needs the same entry. Cannot be changed.
                    type: string
                    maxLength: 128
                    x-kubernetes-validations:
                      - rule: self.matches('^[a-z0-9][-_.a-z0-9]*$')
                        message: user must have only lower-case letters, digits, '-', '_' and '.', and begin with a letter or digit
                  deletionPolicy:
                    default: Retain
                    description: "What happens to the znodes when this resource or its namespace is deleted. Retain: they stay, and only the super user reaches them. The login always ends. Default: Retain."
                    type: string
                    enum:
                      - Retain
                      - Delete
                required:
                  - clusterRef
                x-kubernetes-validations:
                  - rule: "has(self.clusterRef) ? has(oldSelf.clusterRef) && self.clusterRef == oldSelf.clusterRef : !has(oldSelf.clusterRef)"
                    message: "clusterRef cannot be changed: create another CoordinationTenant"
                    fieldPath: .clusterRef
                  - rule: "has(self.root) ? has(oldSelf.root) && self.root == oldSelf.root : !has(oldSelf.root)"
                    message: "root cannot be changed: create another CoordinationTenant"
                    fieldPath: .root
                  - rule: "has(self.user) ? has(oldSelf.user) && self.user == oldSelf.user : !has(oldSelf.user)"
                    message: "user cannot be changed: create another CoordinationTenant"
                    fieldPath: .user
              status:
                type: object
                properties:
                  observedGeneration:
                    description: The generation of the manifest that this status is about.
                    type: integer
                  message:
                    description: What is wrong and what to do about it. Not set while all is well.
                    type: string
                  root:
                    description: The root of the znodes. Set once the ensemble has the tenant.
                    type: string
                  user:
                    description: The user of the login, and the name of the tenant in zabctl and in metrics.
                    type: string
                  binding:
                    description: The Secret with the address and the login, as servicebinding.io specifies.
                    type: object
                    properties:
                      name:
                        type: string
                        description: The name of the Secret.
                    required:
                      - name
                  limits:
                    description: The limits in force.
                    type: object
                    properties:
                      znodes:
                        type: integer
                        description: The root and all znodes below it.
                      bytes:
                        type: integer
                        description: Their paths, data and ACLs.
                      connections:
                        type: integer
                        description: The connections to the member that has the most.
                      watches:
                        type: integer
                        description: The watched paths on the member that has the most.
                      requestsPerSecond:
                        type: integer
                        description: The requests to each member.
                  usage:
                    description: What the tenant uses. Updated about once a minute.
                    type: object
                    properties:
                      znodes:
                        type: integer
                        description: The root and all znodes below it.
                      bytes:
                        type: integer
                        description: Their paths, data and ACLs.
                      connections:
                        type: integer
                        description: The connections to the member that has the most.
                      watches:
                        type: integer
                        description: The watched paths on the member that has the most.
                    required:
                      - znodes
                      - bytes
                      - connections
                      - watches
                  conditions:
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys:
                      - type
                    description: For each condition, True is the normal state.
                    type: array
                    items:
                      type: object
                      properties:
                        type:
                          type: string
                          maxLength: 64
                          description: The type of the condition, such as Ready.
                        status:
                          type: string
                          enum:
                            - "True"
                            - "False"
                            - Unknown
                          description: Whether the condition is met.
                        reason:
                          type: string
                          maxLength: 128
                          description: The reason as one CamelCase word, for programs.
                        message:
                          type: string
                          maxLength: 4096
                          description: The reason for people, and what to do.
                        lastTransitionTime:
                          type: string
                          format: date-time
                          description: When status last changed.
                        observedGeneration:
                          description: The generation of the manifest that the condition is about.
                          type: integer
                      required:
                        - type
                        - status
                        - reason
                        - message
                        - lastTransitionTime
            x-kubernetes-validations:
              - rule: size(self.metadata.name) <= 63
                message: "metadata.name must have 63 characters or fewer: it becomes a label, and part of the user"
