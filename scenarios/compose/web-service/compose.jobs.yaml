# A web app that queues emails in Redis, and a worker that sends them.
services:
  web:
    image: python:3-slim
    command: python3 /emails.py web
    volumes: ["./emails.py:/emails.py:ro"]
    ports: ["127.0.0.1:8080:8000"]
    stop_signal: SIGINT
    depends_on: [queue]
    restart: unless-stopped
  worker:
    image: python:3-slim
    command: python3 /emails.py ${WORKER:-worker}
    volumes: ["./emails.py:/emails.py:ro"]
    stop_signal: SIGINT
    depends_on: [queue]
    restart: unless-stopped
  queue:
    image: redis:7
    command: redis-server --protected-mode no --hz 1 --dir /data --appendonly yes --appendfsync always
    volumes: ["queue:/data"]
    restart: unless-stopped
volumes:
  queue: {}
