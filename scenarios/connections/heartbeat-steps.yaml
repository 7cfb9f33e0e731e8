description: A reset, a FIN and silence strike each step of a heartbeat exchange.
hint: Does a timer, a flag or half a message of the old connection outlive it?
buildsOn: [idle]
warmup: 0.1 interval
chaos: { aim: heartbeat }
trials: 3
