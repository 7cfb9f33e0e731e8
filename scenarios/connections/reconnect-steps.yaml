description: A reset, a FIN and silence strike each step of a reconnect.
hint: Does every end of an attempt lead to exactly one more? Does the whole handshake have a time limit?
buildsOn: [idle]
warmup: 0.1 interval
chaos: { aim: reconnect }
trials: 6
