description: A page gets the events online and visibilitychange at each step of a heartbeat and of a reconnect, and after close().
hint: Does a listener connect although a socket or a retry exists? Does close() remove the listeners?
buildsOn: [idle]
warmup: 0.1 interval
chaos: { aim: event }
trials: 3
