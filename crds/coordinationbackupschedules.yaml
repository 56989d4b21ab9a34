# Generated from src/api by `make generate`; do not edit.
apiVersion: apiextensions.k8s.io/v1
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
