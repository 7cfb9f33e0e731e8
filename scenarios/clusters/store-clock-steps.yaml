description: The wall clock of the store steps forward by an hour and returns, eight times.
hint: Does the store expire leases by its wall clock? Use a monotonic clock, or let the candidates time the lease.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: steps
    for: 2 allowance
    faults:
      # The odd period lets the steps fall on different points between two renewals.
      - { fault: clock-jump, node: store, clock: wall, by: 1h, for: 0.15 allowance, every: 0.247 allowance, times: 8 }
  - { name: recovery, for: 1.2 allowance }
