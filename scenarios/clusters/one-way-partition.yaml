description: A follower hears the other nodes, but they do not hear it. Then the leader is heard, but hears nothing.
hint: Does a node that was declared dead without noticing it rejoin? Does a leader that gets no replies give up?
advice: true
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: mute
    for: 0.6 allowance
    faults:
      - { fault: partition, from: follower, to: all, ways: one }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: between, for: 1.8 allowance + 1s }
  - name: deaf
    for: 1.2 allowance
    faults:
      - { fault: partition, from: all, to: leader, ways: one }
  - { name: recovery, for: 2.4 allowance + 1s }
