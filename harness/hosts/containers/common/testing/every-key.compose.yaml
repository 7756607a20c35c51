# It sets every key that is read, in the form that `docker compose config` prints.
name: shop
services:
  web:
    image: web
    platform: linux/amd64
    entrypoint: [sh]
    command: [serve]
    environment: { MODE: test }
    working_dir: /srv
    user: "5"
    group_add: [6]
    init: true
    restart: always
    stop_signal: SIGINT
    stop_grace_period: 3s
    read_only: true
    stdin_open: true
    healthcheck: { test: [CMD, check], retries: 9, interval: 1s, timeout: 2s, start_period: 3s, start_interval: 4s }
    depends_on: { db: { condition: service_healthy, restart: true, required: false } }
    hostname: front
    domainname: example
    container_name: shop-front
    links: ["db:store"]
    extra_hosts: ["mail=10.9.0.1"]
    networks: { inner: { aliases: [www], ipv4_address: 10.8.0.9 }, outer: { priority: 5 } }
    dns: [10.9.0.2]
    dns_search: [example]
    ipc: host
    pid: host
    ulimits: { nofile: 100 }
    post_start: [{ command: [warm], user: "7", working_dir: /tmp, environment: { STEP: one } }]
    volumes:
      - { type: volume, source: data, target: /data, read_only: true }
      - { type: volume, target: /cache/files }
      - { type: volume, target: /cache/files/.., volume: { nocopy: true } }
    tmpfs: [/run]
    secrets: [{ source: password, target: key, uid: "8", gid: "9", mode: 256 }]
    configs: [{ source: text }, { source: copy }]
  db:
    tty: true
    healthcheck: { test: [CMD, check], disable: true }
    networks: { inner: { aliases: [twin] } }
    labels: { com.antithesis.exclude_from_faults: "true" }
    deploy: { replicas: 2, resources: { limits: {} }, restart_policy: { condition: on-failure, max_attempts: 3 } }
  mail: { networks: { outer: { aliases: [twin] } } }
  worker: { scale: 2, network_mode: none }
networks:
  inner: { name: private, ipam: { config: [{ subnet: 10.8.0.0/24 }] } }
volumes:
  data: { name: shop-data, driver: local }
secrets:
  password: { environment: WORD }
configs:
  text: { content: hello }
  copy: { file: $FILE }
