description: The leader is cut off from all nodes, and then returns.
hint: Does a leader step down when it hears from nobody, or else when it meets its successor?
advice: true
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
phases:
  - name: isolated
    for: 1.2 allowance
    faults:
      - { fault: partition, from: leader, to: all }
    expect:
      - suspected: { nodes: leader }
  # TCP can back off for as long as the partition lasted, and the allowance starts after that.
  - { name: recovery, for: 2.4 allowance + 1s }
