description: A partition separates half of the nodes, rounded down and with the leader among them, from the rest.
hint: Do the two sides find each other again, and agree on one leader?
advice: true
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: split
    for: 1.2 allowance
    faults:
      - { fault: partition, from: half, to: rest }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: recovery, for: 2.4 allowance + 1s }
