apiVersion: v1
kind: Service
metadata:
  name: accounts  # for the hosts and ctl
spec:
  clusterIP: None
  publishNotReadyAddresses: true  # hosts must find each other before they are ready
  selector: {app: accounts}
  ports:
    - {name: raft, port: 7101}
---
apiVersion: v1
kind: Service
metadata:
  name: accounts-api  # for clients
spec:
  selector: {app: accounts}
  ports:
    - {name: api, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: accounts
spec:
  # Only `kubectl scale` sets the number of pods. With a number here, each `kubectl apply` would
  # return to it, and remove pods that are not drained.
  serviceName: accounts
  podManagementPolicy: Parallel  # no host is ready alone
  selector:
    matchLabels: {app: accounts}
  template:
    metadata:
      labels: {app: accounts}
    spec:
      terminationGracePeriodSeconds: 125  # stop-delay, stop-quorum-timeout, and 60 s to shut down
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10000
        fsGroup: 10000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: accounts}
      containers:
        - name: accounts
          image: accounts:1  # your program is its entry point
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: TROUPE_CTL_SECRET_FILE  # for `kubectl exec`
              value: /raft/secret
          args:
            - --troupe.address=$(POD).accounts.$(NAMESPACE).svc:7101
            - --troupe.listen=0.0.0.0:7101
            - --troupe.secret-file=/raft/secret
            - --troupe.join=accounts.$(NAMESPACE).svc:7101
            - --troupe.expect-hosts=5
            - --troupe.cluster-name=accounts.$(NAMESPACE)
            - --troupe.data-dir=/data
            - --troupe.http-address=0.0.0.0:8371
            - --troupe.api-address=0.0.0.0:8080
            - --troupe.api-token-file=/secret/tokens
            - --troupe.stop-delay=5s
            - --troupe.stop-quorum-timeout=60s
            - --troupe.undrain-on-start
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}  # the entities may take a third
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          livenessProbe:
            httpGet: {path: /healthz, port: 8371}
          readinessProbe:
            httpGet: {path: /readyz, port: 8371}
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tokens, mountPath: /secret, readOnly: true}
            - {name: raft, mountPath: /raft, readOnly: true}
      volumes:
        - name: tokens
          secret: {secretName: accounts-tokens}
        - name: raft
          secret: {secretName: accounts-secret}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: accounts
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: accounts}
