description: The store is down until its clients may have given up. After it has restarted, the owner crashes.
hint: Does a standby keep trying to get the lease after its client has run out of retries?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
# The backoff of a client grows during the outage, whatever the length of the lease.
truth: { allowance: 1 allowance + 60s }
warmup: 0.6 allowance
phases:
  # With its defaults, ioredis was seen to give a request up after 74 s.
  - name: down
    for: 1.2 allowance + 90s
    faults:
      - { fault: crash, node: store, exact: true }
  # This is less than the limit, so a client with a longer backoff has the next phase too.
  - { name: rejoin, for: 0.5 allowance + 60s }
  - name: failover
    for: 1.2 allowance + 60s
    faults:
      - { fault: crash, node: leader, exact: true }
  - { name: recovery, for: 1.2 allowance + 5s }
