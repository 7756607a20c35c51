apiVersion: v2
name: store
description: A Redis primary with replicas
version: 1.0.0
