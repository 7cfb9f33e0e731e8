# yaml-language-server: $schema=../schema.json
description: The leader suffers a crash, a host failure, a partition and a graceful shutdown. Measures the write downtime of a real system (--system). Without --system, the faults target a sender.
stretch: true
scale: { above: 500ms }
topology: { shape: star, senders: 4 }
warmup: 4s
truth: { partitioned: suspect }
phases:
  - name: faults
    for: 200s
    # each fault outlasts the usual request timeouts of clients
    faults:
      - { fault: crash, node: leader, at: 1s, for: 33s }
      - { fault: crash, node: leader, sockets: silent, at: 54s, for: 33s }
      - { fault: partition, from: leader, to: all, at: 107s, for: 33s }
      - { fault: shutdown, node: leader, at: 160s, for: 33s }
