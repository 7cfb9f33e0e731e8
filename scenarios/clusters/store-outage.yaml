description: The store crashes, and restarts much later with its files.
hint: Does an owner stop when it cannot renew its lease? Do the candidates try again once the store is back?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: down
    for: 1.2 allowance
    faults:
      - { fault: crash, node: store, exact: true }
  - { name: recovery, for: 1.2 allowance + 5s }
