description: The application closes its server while a client is connected.
hint: Does close() also end the open connections and their timers?
simulatedOnly: true
warmup: 0.6 promise
duration: 125s
faults:
  - { fault: shutdown, node: server, by: close, exact: true, grace: 1h }
