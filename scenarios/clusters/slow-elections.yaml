description: The leader crashes and restarts at once, eight times, on a network so slow that candidates compete.
hint: Does a node vote only once in a term, and count only the votes of the current term? Is a lease acquired in one atomic step?
buildsOn: [cluster-idle]
needs: [peers, leader]
adapt: [three-trials]
warmup: 0.6 allowance
phases:
  # These crashes are too short to detect, so they must not count as missed.
  - name: restarts
    for: 2.4 allowance + 24s
    score: false
    faults:
      - { fault: latency, from: all, to: all, delay: 0.012 allowance + 1ms, maxDelay: 1 interval }
      - { fault: crash, node: leader, exact: true, for: 0.1 interval, every: 0.3 allowance + 3s, times: 8 }
  - { name: recovery, for: 1.2 allowance + 1s }
