description: A cluster runs without faults. No node may be suspected, and the leader must stay.
hint: Is the timeout several times the heartbeat interval? Is a lease renewed well before it ends?
needs: [peers]
adapt: [three-trials]
warmup: 0.6 allowance
duration: 3 allowance
thresholds:
  false_positives: <= 0
  needless_elections: <= 0
