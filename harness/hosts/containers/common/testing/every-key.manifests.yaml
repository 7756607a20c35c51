# These objects set every field that is read.
apiVersion: v1
kind: ConfigMap
metadata: { name: map, namespace: default, annotations: {} }
data: { text: hello }
binaryData: { bytes: aGVsbG8= }
---
apiVersion: v1
kind: Secret
metadata: { name: token, annotations: { kubernetes.io/service-account.name: robot } }
type: kubernetes.io/service-account-token
---
apiVersion: v1
kind: Secret
metadata: { name: secret, namespace: default, annotations: {} }
data: { token: YmF0dGVyeS1zdGFwbGU= }
stringData: { password: correct-horse }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: robot, namespace: default, annotations: {} }
automountServiceAccountToken: false
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: claim, namespace: default, annotations: {} }
spec: { volumeMode: Filesystem }
---
apiVersion: v1
kind: Service
metadata: { name: db, namespace: default, annotations: { helm.sh/hook: pre-install } }
spec:
  clusterIP: 10.96.5.5
  selector: { app: db }
  ports: [{ name: dns, protocol: UDP, port: 53, targetPort: 5353 }]
  publishNotReadyAddresses: true
  sessionAffinity: ClientIP
  internalTrafficPolicy: Cluster
---
apiVersion: v1
kind: Service
metadata: { name: peers }
spec: { clusterIPs: [None] }
---
apiVersion: v1
kind: Service
metadata: { name: mail }
spec: { type: ExternalName, externalName: mail.example }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: default, annotations: { helm.sh/hook: post-install } }
spec:
  replicas: 2
  minReadySeconds: 3
  serviceName: db
  ordinals: { start: 1 }
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 1 } }
  selector: { matchLabels: { app: db } }
  volumeClaimTemplates: [{ metadata: { name: data }, spec: {} }]
  template:
    metadata: { labels: { app: db } }
    spec:
      serviceAccount: robot
      containers: [{ name: main, image: db, volumeMounts: [{ name: data, mountPath: /data }] }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: cache }
spec:
  updateStrategy: { type: OnDelete }
  selector: {}
  template:
    metadata: { annotations: { kubectl.kubernetes.io/default-container: second } }
    spec: { serviceAccountName: robot, containers: [{ name: first, image: cache }, { name: second, image: cache }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: default, annotations: { helm.sh/hook: post-install } }
spec:
  replicas: 2
  minReadySeconds: 3
  strategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 1 } }
  selector: { matchLabels: { app: web } }
  template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: web }] } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker }
spec:
  strategy: { type: Recreate }
  selector: {}
  template: { spec: { containers: [{ name: main, image: web }] } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: fill, namespace: default, annotations: { helm.sh/hook: pre-install } }
spec:
  parallelism: 3
  completions: 2
  completionMode: Indexed
  backoffLimit: 1
  template: { spec: { restartPolicy: Never, containers: [{ name: main, image: web }] } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: later }
spec: { suspend: true, template: { spec: { restartPolicy: Never, containers: [{ name: main, image: web }] } } }
---
apiVersion: v1
kind: Pod
metadata: { name: all, namespace: default, labels: { app: db }, annotations: { note: text } }
spec:
  terminationGracePeriodSeconds: 5
  hostname: own
  subdomain: peers
  setHostnameAsFQDN: true
  hostAliases: [{ ip: 10.9.0.1, hostnames: [mail] }]
  dnsPolicy: None
  dnsConfig: { nameservers: [10.96.0.10], searches: [example], options: [{ name: ndots, value: "2" }] }
  enableServiceLinks: false
  automountServiceAccountToken: false
  securityContext: { runAsUser: 1, runAsGroup: 2, fsGroup: 3, supplementalGroups: [4] }
  initContainers:
    - { name: sidecar, image: proxy, restartPolicy: Always, resources: { limits: { memory: 1Gi }, requests: { cpu: 2 } } }
  containers:
    - name: main
      image: web
      command: [sh]
      args: [serve]
      workingDir: /srv
      stdin: true
      securityContext: { runAsUser: 5, runAsGroup: 6, readOnlyRootFilesystem: true }
      ports: [{ name: dns, containerPort: 53, protocol: UDP }]
      env:
        - { name: PLAIN, value: text }
        - { name: NOTE, valueFrom: { fieldRef: { fieldPath: "metadata.annotations['note']" } } }
        - { name: MEMORY, valueFrom: { resourceFieldRef: { containerName: sidecar, resource: limits.memory, divisor: 1Mi } } }
        - { name: CPU, valueFrom: { resourceFieldRef: { containerName: sidecar, resource: requests.cpu } } }
        - { name: TEXT, valueFrom: { configMapKeyRef: { name: map, key: text } } }
        - { name: NONE, valueFrom: { configMapKeyRef: { name: absent, key: text, optional: true } } }
      envFrom:
        - { prefix: MAP_, configMapRef: { name: map } }
        - { configMapRef: { name: absent, optional: true } }
        - { secretRef: { name: secret } }
        - { secretRef: { name: absent, optional: true } }
      startupProbe: { exec: { command: [check] }, terminationGracePeriodSeconds: 7 }
      livenessProbe: { tcpSocket: { host: db, port: 80 } }
      readinessProbe:
        grpc: { port: 81, service: shop }
        initialDelaySeconds: 1
        periodSeconds: 2
        timeoutSeconds: 3
        successThreshold: 4
        failureThreshold: 5
      lifecycle:
        postStart: { httpGet: { host: db, port: 80, path: /warm, scheme: HTTPS, httpHeaders: [{ name: Host, value: shop }] } }
        preStop: { sleep: { seconds: 5 } }
      volumeMounts:
        - { name: memory, mountPath: /memory, subPath: part, readOnly: true }
        - { name: claim, mountPath: /claim, subPathExpr: $(PLAIN) }
        - { name: ephemeral, mountPath: /ephemeral }
        - { name: map, mountPath: /map }
        - { name: secret, mountPath: /secret }
        - { name: downward, mountPath: /downward }
        - { name: projected, mountPath: /projected }
  volumes:
    - { name: memory, emptyDir: { medium: Memory } }
    - { name: claim, persistentVolumeClaim: { claimName: claim, readOnly: true } }
    - { name: ephemeral, ephemeral: { volumeClaimTemplate: { spec: {} } } }
    - name: map
      configMap: { name: map, optional: true, defaultMode: 0o700, items: [{ key: bytes, path: a }, { key: text, path: b, mode: 1 }, { key: absent, path: c }] }
    - name: secret
      secret: { secretName: secret, optional: true, defaultMode: 0o700, items: [{ key: token, path: a }, { key: absent, path: b }] }
    - name: downward
      downwardAPI:
        defaultMode: 0o700
        items: [{ path: a, fieldRef: { fieldPath: metadata.name } }, { path: b, mode: 1, fieldRef: { fieldPath: metadata.uid } }]
    - name: projected
      projected:
        defaultMode: 0o700
        sources:
          - { configMap: { name: map } }
          - { configMap: { name: absent, optional: true } }
          - { secret: { name: secret } }
          - { secret: { name: absent, optional: true } }
          - { secret: { name: token } }
          - { serviceAccountToken: { path: account } }
