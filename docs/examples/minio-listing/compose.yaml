# Four MinIO servers with one drive each.
services:
  minio1: &minio
    image: quay.io/minio/minio:RELEASE.2025-01-20T14-49-07Z
    command: server http://minio{1...4}:9000/data
    environment:
      MINIO_ROOT_USER: example
      MINIO_ROOT_PASSWORD: example-password
      MINIO_BROWSER: "off"
      MINIO_UPDATE: "off"
    volumes: [/data]
  minio2: *minio
  minio3: *minio
  minio4: *minio
