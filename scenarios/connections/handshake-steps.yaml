description: A reset, a FIN and silence strike each step of the first handshake of a new client.
hint: Is a first attempt that fails retried too? Does the whole handshake have a time limit?
buildsOn: [idle]
warmup: 0.1 interval
chaos: { aim: handshake }
trials: 3
