description: The application closes its client at each step of its start, a heartbeat, a reconnect and an outage.
hint: Does close() stop every timer and every attempt that is under way?
warmup: 0.1 interval
chaos: { aim: close }
trials: 5
