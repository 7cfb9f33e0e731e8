description: A follower is frozen with its sockets open, and then continues.
hint: Is there a timeout, or is only a closed socket noticed? Does a node that wakes trust its peers again?
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
truth: { paused: suspect }
warmup: 0.6 allowance
phases:
  - name: frozen
    for: 1.2 allowance
    faults:
      - { fault: pause, node: follower }
    expect:
      - suspected: { nodes: follower }
  - { name: recovery, for: 1.2 allowance + 5s }
