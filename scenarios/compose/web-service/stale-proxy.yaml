description: nginx keeps the address of a container that a deployment has replaced, unless it has a resolver
compose: { file: ./compose.yaml, install: docker compose pull }
connect: http://proxy/visits
supports: [persistence, recreation]
faults: [tolerated]
runs: 3
cases:
  default:
    expect: { violation: liveness, within: 3 runs }
  fixed:
    compose: { file: ./compose.yaml, install: docker compose pull, variables: { NGINX_CONF: fixed.conf } }
