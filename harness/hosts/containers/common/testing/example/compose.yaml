# A counter in Redis behind a proxy. With SYNC=everysec, a power cut loses increments that were acknowledged.
services:
  prepare:
    image: example:1
    command: sh -c "rm -rf /volume/* && chown store:store /volume"
    volumes: ["data:/volume"]
  store:
    image: example:1
    entrypoint: /start-store.sh
    command: redis-server --protected-mode no --dir /data --appendonly yes --appendfsync ${SYNC:-everysec}
    volumes: ["data:/data", "./start-store.sh:/start-store.sh:ro"]
    healthcheck: { test: [CMD, redis-cli, ping], interval: 100ms }
    depends_on: { prepare: { condition: service_completed_successfully } }
  proxy:
    image: example:1
    user: nobody
    init: true
    command: nc -ll -p 6379 -e nc store 6379
    depends_on: { store: { condition: service_healthy } }
volumes: { data: {} }
