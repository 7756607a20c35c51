description: MariaDB's REPEATABLE READ is snapshot isolation
app: ./mariadb.app.ts
clients: 10
workload: { list-append: { operations: 300, within: 2s } }
supports: [persistence]
faults: [tolerated]
check: [snapshot-isolation]
