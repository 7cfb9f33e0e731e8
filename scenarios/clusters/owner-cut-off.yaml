description: The owner is cut off from the store, but not from the other nodes.
hint: Does an owner stop by its own clock before its lease ends, even if no request ever fails?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: cut-off
    for: 1.2 allowance
    faults:
      - { fault: partition, from: leader, to: store }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: recovery, for: 2.4 allowance + 1s }
