description: The network of loss.yaml on persistent connections, where TCP retransmits what is lost.
heartbeat: { interval: 1s, transport: stream }
topology: { shape: star, senders: 9 }
background:
  - { fault: latency, delay: 20ms, jitter: 10ms }
  - { fault: loss, rate: 2% }
phases:
  - { name: steady, for: 4h }
  - { name: crashes, for: 30s, faults: [{ fault: crash, node: senders }] }
