description: All nodes crash at once, and restart with their files.
hint: Does a restarted node wait for a cluster that is already running? If yours needs a manual bootstrap by design, pass `--known-failures all-down`.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
# Nodes that start together often wait for each other for a while, whatever their timeouts.
truth: { allowance: 1 allowance + 30s }
warmup: 0.6 allowance
rewarm: 0.3 allowance
phases:
  # No node is left to detect these crashes. Under a tenth of the allowance, no log has to show them.
  - name: down
    for: 0.09 allowance
    score: false
    faults:
      - { fault: crash, node: all, exact: true }
  - { name: recovery, for: 1.2 allowance + 40s }
