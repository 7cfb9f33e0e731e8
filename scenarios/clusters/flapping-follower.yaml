description: A follower is cut off four times, and is back only briefly in between.
hint: Does a timer or a penalty from an earlier suspicion outlive the recovery?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: flapping
    for: 3.3 allowance
    faults:
      - { fault: flapping, from: follower, to: all, down: 0.6 allowance, up: 0.3 allowance }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: recovery, for: 1.8 allowance + 1s }
