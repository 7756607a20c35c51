apiVersion: v2
name: store
description: Three Redis servers, each with a Sentinel in its pod
version: 1.0.0
