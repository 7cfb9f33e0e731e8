# yaml-language-server: $schema=../schema.json
description: A peer must be trusted again after an outage just longer than the timeout, and within a calm day after eight more.
hint: Heartbeats must end every stage of a suspicion, and not only the last. A penalty for flapping must decay, and lift the suppression.
needs: [detector, simulation]
adapt: [undamped-calm, one-day]
simulatedOnly: true
topology: { shape: star, senders: 1 }
heartbeat: { interval: 1s }
trials: 1
warmup: 10 interval
truth: { partitioned: suspect }
phases:
  - name: short-outage
    for: 1.1 promise
    faults: [{ fault: partition, kind: drop, from: n1 }]
  - name: recovery
    for: 20 interval
    expect: [{ trusted: { nodes: n1 } }]
  # Damping is a policy, so its suspicions are not scored as false positives.
  - name: flapping
    for: 20 promise
    score: false
    faults: [{ fault: partition, kind: drop, from: n1, every: 2.5 promise, for: 1.5 promise }]
  - name: calm
    for: 24h
    score: false
    expect: [{ trusted: { nodes: n1 } }]
