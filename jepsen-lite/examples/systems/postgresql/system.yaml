# A primary and a streaming replica, with PostgreSQL's programs on the PATH. Run it with FSYNC=on or FSYNC=off.
servers: 2
ports: 5432
non-root: true
env: {PGUSER: postgres, PGDATABASE: postgres}
files:
  hba.conf: host all,replication all all trust
start-order: [n1, n2]
setup: initdb --no-sync --username postgres ${data}/pg
overrides:
  n2:
    setup: pg_basebackup --host n1 --pgdata ${data}/pg --write-recovery-conf --checkpoint fast --create-slot --slot n2
start: postgres -D ${data}/pg -h ${address} -k '' -c hba_file=${dir}/hba.conf -c deadlock_timeout=50ms -c fsync=${env.FSYNC}
stop: SIGINT
ready: pg_isready --host ${address}
bootstrap: psql --host n1 --command 'create table lists (key int primary key, items int[])'
leader: test ${name} = n1
client: python3 client.py ${address}
workload: txn-list-append
consistency: snapshot-isolation     # which PostgreSQL calls repeatable read
