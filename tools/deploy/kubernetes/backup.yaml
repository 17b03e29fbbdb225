apiVersion: batch/v1
kind: CronJob
metadata:
  name: accounts-backup
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid  # two backups would end each other's pause of the calls
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 21600  # a Job that hangs would prevent all later ones
      template:
        metadata:
          labels: {app: accounts-backup}  # not `accounts`, which the Services and the budget select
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
            - name: backup
              image: accounts:1
              env:
                - name: KEEP
                  value: "14"
                - name: NAMESPACE
                  valueFrom:
                    fieldRef: {fieldPath: metadata.namespace}
              command:
                - sh
                - -euc
                - |
                  cd /backups
                  rm -rf unfinished-*
                  name=$(date -u +%Y%m%d-%H%M%S)
                  ctl --node="accounts.$NAMESPACE.svc:7101" --cluster_name="accounts.$NAMESPACE" \
                    --secret_file=/raft/secret --timeout=30s backup "unfinished-$name"
                  ctl verify "unfinished-$name"
                  # Only a whole backup gets its name, and displaces an old one.
                  mv "unfinished-$name" "$name"
                  sync .
                  ls -dr 2*-* | tail -n "+$((KEEP + 1))" | xargs rm -rf
                  echo backups: 2*-*
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: raft, mountPath: /raft, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: accounts-backups}
            - name: raft
              secret: {secretName: accounts-secret}
