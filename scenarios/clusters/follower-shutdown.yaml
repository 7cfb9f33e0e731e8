description: A follower shuts down gracefully (SIGTERM), and restarts much later.
hint: Is a node that has left admitted again when it returns? If nodes say goodbye, set `announcesShutdown`.
buildsOn: [cluster-idle]
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  - name: down
    for: 1.5 allowance
    faults:
      - { fault: shutdown, node: follower, exact: true, grace: 0.25 allowance }
    expect:
      - suspected: { nodes: follower }
  - { name: recovery, for: 1.2 allowance + 5s }
