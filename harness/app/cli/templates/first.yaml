# yaml-language-server: $schema=../node_modules/flatline/scenarios/schema.json
description: An hour on a network with jitter and 1% packet loss, after which the senders crash.
heartbeat: { interval: 1s }
background:
  - { fault: latency, delay: 20ms, jitter: 10ms }
  - { fault: loss, rate: 1% }
duration: 1h
faults:
  - { fault: crash, node: n1, at: 57m }
  - { fault: crash, node: n2, at: 58m }
  - { fault: crash, node: n3, at: 59m }
