# Restores a backup into a new volume for pod 0. Follow the steps of the manual's page "Deploying".
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-accounts-0  # the StatefulSet takes a claim of this name for its own
  labels: {app: accounts}
spec:  # as in the StatefulSet's volumeClaimTemplates
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: accounts-restore
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {app: accounts-restore}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10000
        fsGroup: 10000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: accounts:1
          env:
            - name: BACKUP
              value: "NAME-OF-BACKUP"
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
          command:
            - sh
            - -euc
            - |
              cd /backups
              test -d "$BACKUP" || { echo "no backup is called $BACKUP; there are:" 2*-*; exit 1; }
              # Beside a host that runs, the restored one would be a second cluster. DNS lists a
              # pod for up to 30 s after its end. getent exits with 2 for an unknown name.
              for try in 1 2 3 4 5 6 7 8 9; do
                found=0
                getent hosts "accounts.$NAMESPACE.svc" || found=$?
                test "$found" = 2 && break
                sleep 5
              done
              test "$found" = 2 || { echo "pods of accounts still run; nothing is restored"; exit 1; }
              # ctl refuses a volume that has data.
              ctl restore "$BACKUP" /data "1=accounts-0.accounts.$NAMESPACE.svc:7101"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups, readOnly: true}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-accounts-0}
        - name: backups
          persistentVolumeClaim: {claimName: accounts-backups}
