description: The wall clocks of both ends step back by an hour, and again when the connection goes silent.
hint: Is silence measured with the wall clock? Use a monotonic clock or a timer.
buildsOn: [idle, silent]
adapt: [optional-silence]
truth: { partitioned: suspect }
warmup: 1.25 interval
background:
  - { fault: clock-jump, node: all, clock: wall, by: 1h, direction: back, at: 1.25 interval }
phases:
  - name: healthy
    for: 3 promise
  - name: silent
    for: 5 promise
    faults:
      - { fault: partition, kind: drop }
      - { fault: clock-jump, node: all, clock: wall, by: 1h, direction: back, at: 0.1 interval }
    expect:
      - suspected: { nodes: all, within: 5 promise }
      - { suspected: { nodes: all, within: 2 promise }, level: warn }
thresholds:
  "false_positives{phase:healthy}": <= 0
