description: After a short outage and a stable connection, the server refuses connections for two hours, or for 500 attempts.
hint: Is the backoff capped, and reset after a stable connection? Does each attempt have a deadline?
buildsOn: [idle]
needs: [simulation]
adapt: [recovery-limit, retry-limit]
simulatedOnly: true
warmup: 0.25 promise
phases:
  # The rules compare the delays of the last phase with those of this one.
  - name: refused
    for: 1m
    faults:
      - { fault: partition, kind: refuse }
  # Linux gives an unanswered attempt up after about two minutes.
  - name: unreachable
    for: 4m
    faults:
      - { fault: partition, kind: drop }
  - name: recovery
    for: 5m
    expect:
      # long-outage fails a client that stays away.
      - { trusted: { nodes: all }, level: warn }
  - name: stable
    for: 5m
  - name: refused-again
    for: 120m
    faults:
      - { fault: partition, kind: refuse }
