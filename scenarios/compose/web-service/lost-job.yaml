description: a worker loses the email that it is sending, unless that stays in the queue until it is done
compose: { file: ./compose.jobs.yaml, install: docker compose -f compose.jobs.yaml pull }
connect: http://web:8000/emails
write: { post: /emails, json: { subject: $value } }
read: /emails
supports: [persistence, recreation]
faults: [tolerated]
runs: 3
cases:
  default:
    expect: { violation: done-at-least-once, within: 3 runs }
  fixed:
    compose: { file: ./compose.jobs.yaml, install: docker compose -f compose.jobs.yaml pull, variables: { WORKER: fixed-worker } }
