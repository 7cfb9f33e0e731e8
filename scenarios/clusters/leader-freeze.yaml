description: The leader is frozen with its sockets open, and then continues.
hint: Does another node take over although the sockets stay open? Does the old leader check that it still leads when it wakes?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { paused: suspect }
warmup: 0.6 allowance
phases:
  - name: frozen
    for: 1.2 allowance
    faults:
      - { fault: pause, node: leader }
    expect:
      - suspected: { nodes: leader }
  - { name: recovery, for: 1.2 allowance + 5s }
