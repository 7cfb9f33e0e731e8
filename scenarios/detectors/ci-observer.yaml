# yaml-language-server: $schema=../schema.json
description: An observer must keep watching its peers after its own restart and its own pause. Suspecting them for the pause only warns.
hint: After a restart, time out the peers that stay silent too. After a pause, all overdue timers fire before the waiting heartbeats; a guard against that must end.
needs: [detector, observer, simulation]
simulatedOnly: true
topology: { shape: star, senders: 7 }
heartbeat: { interval: 1s }
trials: 2
warmup: 10 promise
# The added minutes allow for a grace period. Damping is a policy, so a peer must be trusted again only after its first suspicion.
phases:
  - name: calm
    for: 5 promise
    expect: [{ trusted: { nodes: senders } }]
  - name: restart
    for: 30 promise + 1m
    score: false
    faults:
      - { fault: crash, node: n1 }
      - { fault: crash, node: observer, at: 5 promise, for: 2 promise }
      - { fault: crash, node: n2, at: 6 promise }
    expect: [{ suspected: { nodes: [n1, n2] } }, { trusted: { nodes: [n3, n4, n5, n6] } }]
  - name: after-restart
    for: 60 promise + 2m
    score: false
    faults: [{ fault: crash, node: n3 }]
    expect: [{ suspected: { nodes: n3 } }, { trusted: { nodes: [n1, n2] } }]
  - name: pause
    for: 30 promise + 1m
    score: false
    faults:
      - { fault: stall, node: observer, at: 1 promise, for: 3 promise }
      - { fault: crash, node: n4, at: 2 promise }
      # No heartbeat of n7 waits for the observer, so nothing restarts its timer after the pause.
      - { fault: crash, node: n7, at: 1 promise, exact: true }
    expect:
      - { suspected: { nodes: [n4, n7] } }
      - { trusted: { nodes: [n5, n6] } }
      - { trusted: { nodes: [n5, n6], within: 0s }, level: warn }
  - name: after-pause
    for: 60 promise + 2m
    score: false
    faults: [{ fault: crash, node: n5 }]
    expect: [{ suspected: { nodes: n5 } }, { trusted: { nodes: n4 } }]
