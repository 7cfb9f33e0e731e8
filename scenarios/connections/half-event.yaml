description: An event stream ends without an error, but in the middle of an event.
hint: Does the client take every orderly end of the response for the end of the stream? Does it parse the unfinished event?
buildsOn: [idle]
needs: [event-stream, own-client]
adapt: [recovery-limit]
warmup: 1.25 interval
phases:
  - name: ending
    for: 0.25 promise
    faults:
      - { fault: cut-event, node: server }
  - name: recovery
    for: 5.5 promise
    expect:
      - trusted: { nodes: all, within: 5 promise }
