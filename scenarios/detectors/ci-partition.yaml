# yaml-language-server: $schema=../schema.json
description: A partitioned peer must be suspected, trusted again when the partition has healed, and then be watched as before.
hint: Silence must lead to a suspicion, and heartbeats must end it, however long the gap was. They must also reset any count of misses, and restart the timer.
needs: [detector]
heartbeat: { interval: 1s }
warmup: 10 interval
truth: { partitioned: suspect }
phases:
  - name: partition
    for: 6 promise
    faults: [{ fault: partition, kind: drop, from: n1 }]
    expect: [{ suspected: { nodes: n1, within: 5 promise } }]
  - name: recovery
    for: 20 interval
    expect: [{ trusted: { nodes: n1 } }]
  # Judged only for a detector that tolerates one lost heartbeat with room to spare. A loss of 100% would count as a partition.
  - name: later-loss
    for: 5 interval
    score: false
    faults: [{ fault: loss, rate: 99.99%, from: n1, at: 1 interval, for: 1 interval }]
    expect: [{ trusted: { nodes: n1, within: 0s } }]
  # Not judged for a detector that has learned a longer timeout from the first partition.
  - name: second-partition
    for: 6 promise
    faults: [{ fault: partition, kind: drop, from: n1 }]
    expect: [{ suspected: { nodes: n1, within: 5 promise } }]
