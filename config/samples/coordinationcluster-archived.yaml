# An ensemble that archives every transaction to a bucket, and restores itself from there if it is created again without its volumes.
# The Secret needs the keys accessKeyId and secretAccessKey. See docs/guide/archive.md.
apiVersion: zabkeeper.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: archived
spec:
  archive:
    retention: 7d
    destination:
      s3:
        bucket: backups
        region: eu-central-1
        credentialsSecretRef:
          name: backup-credentials
  bootstrap:
    restore:
      archive:
        # At the first start, nothing is archived yet.
        allowEmpty: true
