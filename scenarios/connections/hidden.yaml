description: The tab of a page is hidden for eight minutes, and then shown. Its connection is healthy and idle.
hint: Does a heartbeat depend on a timer of the page? A hidden tab runs repeating timers once a minute. Answer the server’s pings, or use a Worker’s timer.
buildsOn: [idle]
adapt: [recovery-limit]
simulatedOnly: true
warmup: 1.25 interval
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
