apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
stringData:
  password: {{ randAlphaNum 16 | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  selector: { app: {{ .Release.Name }} }
  ports: [{ name: redis, port: 6379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: { app: {{ .Release.Name }} }
  template:
    metadata:
      labels: { app: {{ .Release.Name }} }
    spec:
      initContainers:
        - name: configure
          image: redis:7
          command: [sh, -ec]
          args:
            - |
              printf 'dir /data\nappendonly yes\nappendfsync always\nrepl-timeout 15\n' > /config/redis.conf
              printf 'requirepass %s\nmasterauth %s\n' "$PASSWORD" "$PASSWORD" >> /config/redis.conf
              if [ "$(hostname)" = {{ .Release.Name }}-0 ]; then exit; fi
              primary={{ .Release.Name }}-0.{{ .Release.Name }}
              {{- if .Values.resolveAtStart }}
              found=$(getent hosts "$primary")
              primary=${found%% *}
              {{- end }}
              echo "the primary is $primary"
              echo "replicaof $primary 6379" >> /config/redis.conf
          env:
            - name: PASSWORD
              valueFrom:
                secretKeyRef: { name: {{ .Release.Name }}, key: password }
          volumeMounts: [{ name: config, mountPath: /config }]
      containers:
        - name: redis
          image: redis:7
          command: [redis-server, /config/redis.conf]
          ports: [{ containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          volumeMounts: [{ name: config, mountPath: /config }, { name: data, mountPath: /data }]
      volumes: [{ name: config, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
