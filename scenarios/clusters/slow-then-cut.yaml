description: The store's replies to the owner are slow, and then its requests are lost. This happens three times, with growing delays.
hint: Does an owner count its lease from the moment when it sent the request? The reply can be late.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { partitioned: suspect }
warmup: 0.6 allowance
# A delay must exceed the owner's safety margin, but not its request timeout. Neither is known.
phases:
  # An owner may give its lease up while replies are slow, which must not count as a needless election.
  - name: slow-1
    for: 0.15 allowance
    score: false
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.03 allowance }
  - name: cut-1
    for: 0.75 allowance
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.03 allowance, for: 0.35 allowance }
      - { fault: partition, from: leader, to: store, ways: one, for: 0.35 allowance }
  - name: slow-2
    for: 0.15 allowance
    score: false
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.055 allowance }
  - name: cut-2
    for: 0.75 allowance
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.055 allowance, for: 0.35 allowance }
      - { fault: partition, from: leader, to: store, ways: one, for: 0.35 allowance }
  - name: slow-3
    for: 0.15 allowance
    score: false
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.08 allowance }
  - name: cut-3
    for: 0.75 allowance
    faults:
      - { fault: latency, from: store, to: leader, ways: one, delay: 0.08 allowance, for: 0.35 allowance }
      - { fault: partition, from: leader, to: store, ways: one, for: 0.35 allowance }
  - { name: recovery, for: 1.3 allowance + 1s }
