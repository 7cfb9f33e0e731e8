description: Like slow-then-cut, with delays so short that the owner's requests do not time out.
hint: Does an owner count its lease from the moment when it sent the request? The reply can be late.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
# For a lease of 30 s, the delays are 0.8 s, 1.9 s and 4 s, below the usual request timeouts of 1 s, 2 s and 5 s.
phases:
  # An owner may give its lease up while replies are slow, which must not count as a needless election.
  - name: slow-1
    for: 0.15 allowance
    score: false
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.003 allowance + 1ms }
  - name: cut-1
    for: 0.75 allowance
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.003 allowance + 1ms, for: 0.35 allowance }
      - { fault: partition, from: leader, to: store, ways: one, for: 0.35 allowance }
  - name: slow-2
    for: 0.15 allowance
    score: false
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.007 allowance }
  - name: cut-2
    for: 0.75 allowance
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.007 allowance, for: 0.35 allowance }
      - { fault: partition, from: leader, to: store, ways: one, for: 0.35 allowance }
  - name: slow-3
    for: 0.15 allowance
    score: false
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.015 allowance }
  - name: cut-3
    for: 0.75 allowance
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.015 allowance, for: 0.35 allowance }
      - { fault: partition, from: leader, to: store, ways: one, for: 0.35 allowance }
  - { name: recovery, for: 1.3 allowance + 1s }
