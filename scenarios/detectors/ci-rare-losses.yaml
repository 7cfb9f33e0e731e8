# yaml-language-server: $schema=../schema.json
description: One heartbeat in 1,000 is lost. A detector that tolerates one loss must not add them up.
hint: A heartbeat must reset the count of misses, or old misses must expire.
needs: [detector, simulation]
adapt: [one-day]
simulatedOnly: true
topology: { shape: star, senders: 1 }
heartbeat: { interval: 1s }
trials: 1
warmup: 10 interval
phases:
  - name: calm
    for: 10 interval
    expect: [{ trusted: { nodes: n1 } }]
  # Judged only for a detector that tolerates one lost heartbeat with room to spare. A loss of 100% would count as a partition.
  - name: rare-losses
    for: 12000 interval
    score: false
    faults: [{ fault: loss, rate: 99.99%, from: n1, at: 1 interval, every: 1000 interval, for: 1 interval }]
    expect: [{ trusted: { nodes: n1, within: 0s } }]
