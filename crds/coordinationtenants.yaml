# Generated from src/api by `make generate`; do not edit.
apiVersion: apiextensions.k8s.io/v1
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
