# yaml-language-server: $schema=../schema.json
description: A peer on a calm link must be trusted.
hint: The timeout must fit the heartbeat interval, with a margin for a late heartbeat. Set the detector's parameters for this interval, or pass yours with --interval.
needs: [detector]
heartbeat: { interval: 1s }
warmup: 10 interval
phases:
  - name: calm
    for: 30 interval
    expect: [{ trusted: { nodes: senders, within: 0s } }]
thresholds:
  # A fifth of the heartbeats. A detector with almost no margin misses fewer.
  false_positives: <= 18
