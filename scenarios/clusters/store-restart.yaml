description: The store crashes and restarts at once with its files, five times, while the lease of the owner is still valid.
hint: Does the store keep its leases across a restart, or else grant none for the length of one?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: restarts
    for: 1.15 allowance + 11s
    faults:
      # The odd period lets the restarts fall on different points between two renewals.
      - { fault: crash, node: store, exact: true, for: 10ms, every: 0.23 allowance + 2130ms, times: 5 }
  - { name: recovery, for: 1 allowance + 3s }
