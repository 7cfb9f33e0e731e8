# yaml-language-server: $schema=../schema.json
description: Nothing fails until the end of the trial. Any suspicion before then is a false positive.
stretch: true
scale: { above: 250ms }
lengthen: true
warmup: 4s
phases:
  - { name: calm, for: 15s }
  - name: crashes
    for: 5s
    faults:
      - { fault: crash, node: senders }
