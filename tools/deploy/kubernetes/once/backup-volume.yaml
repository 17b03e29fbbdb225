# Apart from the CronJob, so that `kubectl delete -f .` leaves the backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: accounts-backups
spec:
  # Add a storageClassName whose volumes do not fail together with those of the hosts.
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 100Gi}
