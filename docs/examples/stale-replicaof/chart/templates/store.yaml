apiVersion: v1
kind: Service
metadata:
  name: store
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: store }
  ports: [{ name: redis, port: 6379 }, { name: sentinel, port: 26379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  serviceName: store
  replicas: 3
  selector:
    matchLabels: { app: store }
  template:
    metadata:
      labels: { app: store }
    spec:
      initContainers:
        - name: configure
          image: redis:7
          command: [sh, -ec]
          args:
            - |
              self=$(hostname).store
              ask() { timeout 1 redis-cli -h "store-$1.store" -p 26379 sentinel get-master-addr-by-name main 2> /dev/null; }
              primary=$({ ask 0 || ask 1 || ask 2; } | head -n 1)
              primary=${primary:-store-0.store}
              {{- if .Values.truncate }}
              : > /config/redis.conf
              {{- end }}
              # The mistake: after a reboot of the node, the file still has its earlier lines.
              echo "replica-announce-ip $self" >> /config/redis.conf
              if [ "$primary" != "$self" ]; then echo "replicaof $primary 6379" >> /config/redis.conf; fi
              cat /config/redis.conf
              cat > /config/sentinel.conf <<END
              sentinel resolve-hostnames yes
              sentinel announce-hostnames yes
              sentinel announce-ip $self
              sentinel monitor main $primary 6379 2
              sentinel down-after-milliseconds main 2000
              sentinel failover-timeout main 5000
              END
              # Linux writes the files within 35 s anyway. This only shortens the test.
              sync
          volumeMounts: [{ name: config, mountPath: /config }]
      containers:
        - name: redis
          image: redis:7
          command: [redis-server, /config/redis.conf]
          args: [--dir, /data, --appendonly, "yes", --appendfsync, always, --protected-mode, "no", --hz, "2"]
          ports: [{ containerPort: 6379 }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 3 }
          volumeMounts: [{ name: config, mountPath: /config }, { name: data, mountPath: /data }]
        - name: sentinel
          image: redis:7
          command: [redis-server, /config/sentinel.conf, --sentinel]
          ports: [{ containerPort: 26379 }]
          readinessProbe: { tcpSocket: { port: 26379 }, periodSeconds: 3 }
          volumeMounts: [{ name: config, mountPath: /config }]
      volumes: [{ name: config, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
