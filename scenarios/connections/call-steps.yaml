description: The application calls each function that its client offers, at each step of a heartbeat, of a reconnect and of an outage, and after close().
hint: Does connect() cancel the timer of the next attempt, and leave a socket alone that is open or connecting?
buildsOn: [idle]
warmup: 0.1 interval
chaos: { aim: call }
trials: 6
