description: The server refuses connections until a client with a limit on attempts has given up. The application then calls each function that its client offers.
hint: Does reconnect() reset the count of attempts, and whatever else the last attempt has left behind?
buildsOn: [idle]
warmup: 0.1 interval
chaos: { aim: give-up }
trials: 1
