apiVersion: v2
name: store
description: A Redis primary and a replica, each with a volume
version: 1.0.0
