# A MinIO server that reaches only its own drive lists objects from that drive alone, and responds with status 200.
# Needs the package @aws-sdk/client-s3, and `docker pull quay.io/minio/minio:RELEASE.2025-01-20T14-49-07Z`.
# 1. Stop minio4, and write three objects through minio1.
# 2. Start minio4 again, and wait ten seconds. Its drive still lacks the objects.
# 3. Stop the three other servers, and list the bucket through minio4. The listing succeeds, without the objects.
# This is an explicit scenario, so it has one run, and its times count from the boot.
format: 8
description: a MinIO server that reaches only one drive omits acknowledged objects from a successful listing
compose: { file: ./compose.yaml, install: docker compose pull }
connect: s3://${MINIO_ROOT_USER}:${MINIO_ROOT_PASSWORD}@minio
clients: { names: [c1, c2], try: 2s, timeout: 2s, retry: false }
workload: { records: { operations: 4, within: 25s } }
expect: { violation: records-kept }
seed: 1
heal: 36s
faults:
  - { kill: minio4, between: handlers, at: 12s, for: 8s }
  - { kill: [minio1, minio2, minio3], between: handlers, at: 30s, for: 6s }
plan:
  - { id: o1, client: c1, at: 13s, via: minio1, f: append, value: 1 }
  - { id: o2, client: c1, at: 14s, via: minio1, f: append, value: 2 }
  - { id: o3, client: c1, at: 15s, via: minio1, f: append, value: 3 }
  - { id: o4, client: c2, at: 33s, via: minio4, f: read }
