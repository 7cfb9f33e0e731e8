description: The tab of a page is hidden for eight minutes, while a timer of the page sends messages.
hint: Does sending set a timer, even of 0 ms, that a heartbeat then waits for? It is throttled like the timer that sends.
buildsOn: [idle]
adapt: [recovery-limit]
simulatedOnly: true
warmup: 1.25 interval
background:
  - { fault: traffic, node: client, bytes: 20, perSecond: 8, spacing: [0.125 interval, 0.125 timeout] }
phases:
  - name: hidden
    for: 8m
    faults:
      - { fault: hide, node: client }
  - name: shown
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
thresholds:
  false_positives: <= 0
