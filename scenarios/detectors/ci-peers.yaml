# yaml-language-server: $schema=../schema.json
description: An observer must watch each peer, whether others join, crash, lag or restart. Being slower is no failure.
hint: Keep counts and timers for each peer. A dead or slow peer must not end a sweep or hold a probe forever, and a peer that is new or back must be watched like any other.
needs: [detector, observer, simulation]
simulatedOnly: true
topology: { shape: star, senders: 15 }
groups:
  healthy: [n3, n6, n7, n9, n10, n11, n12, n13, n14]
  most: [n3, n6, n9, n10, n11, n12, n13, n14]
heartbeat: { interval: 1s }
trials: 2
warmup: 10 promise
background: [{ fault: crash, node: n15, for: 10 promise, exact: true }]
# The phases are long enough for a prober that waits for each dead peer in turn, and backs off.
# Damping is a policy, so a peer must be trusted again only after its first fault.
phases:
  - name: join
    for: 20 promise
    expect: [{ trusted: { nodes: n15 } }, { trusted: { nodes: healthy, within: 0s } }]
  - name: trouble
    for: 40 promise
    score: false
    faults:
      - { fault: crash, node: [n1, n8] }
      - { fault: latency, from: n5, delay: 2 promise, at: 1 promise }
      - { fault: crash, node: n2, at: 2 promise, for: 1 interval }
      - { fault: crash, node: [n4, n15], at: 10 promise }
    expect: [{ suspected: { nodes: [n1, n4, n8, n15] } }, { trusted: { nodes: healthy, within: 0s } }]
  - name: return
    for: 60 promise
    score: false
    expect: [{ trusted: { nodes: [n1, n2, n4, n5, n8] } }, { trusted: { nodes: healthy, within: 0s } }]
  - name: second-crash
    for: 30 promise
    score: false
    faults: [{ fault: crash, node: [n1, n2, n5] }]
    expect: [{ suspected: { nodes: [n1, n2, n5] } }, { trusted: { nodes: healthy, within: 0s } }]
  # An observer that loses most of its peers may doubt itself.
  - name: mass-crash
    for: 30 promise
    score: false
    faults: [{ fault: crash, node: most }]
    expect:
      - { suspected: { nodes: most }, level: warn }
      - { trusted: { nodes: n7, within: 0s }, level: warn }
  - name: mass-return
    for: 60 promise
    score: false
    expect: [{ trusted: { nodes: healthy } }]
