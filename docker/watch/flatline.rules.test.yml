# promtool test rules flatline.rules.test.yml
rule_files: [flatline.rules.yml]
evaluation_interval: 15s
tests:
  - name: one of four peers is silent, another came close three times
    interval: 15s
    input_series:
      - { series: 'up{job="flatline", instance="w"}', values: '1x40' }
      - { series: 'flatline_recording{job="flatline", instance="w", folder="/var/lib/flatline"}', values: '1x40' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db1"}', values: '0x4 1x36' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db2"}', values: '0x40' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db3"}', values: '0x40' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db4"}', values: '0x40' }
      - { series: 'flatline_last_heartbeat_timestamp_seconds{job="flatline", instance="w", peer="db1"}', values: '0+15x3 57x37' }
      - { series: 'flatline_last_heartbeat_timestamp_seconds{job="flatline", instance="w", peer="db2"}', values: '0+15x40' }
      - { series: 'flatline_near_misses_total{job="flatline", instance="w", peer="db2"}', values: '0x9 1x9 2x9 4x10' }
      - { series: 'flatline_last_event_timestamp_seconds{job="flatline", instance="w", peer="db2", event="near miss"}', values: '_x9 145x9 290x9 440x10' }
    alert_rule_test:
      - { eval_time: 1m15s, alertname: HeartbeatPeerSuspected }
      - eval_time: 2m
        alertname: HeartbeatPeerSuspected
        exp_alerts:
          - exp_labels: { severity: critical, job: flatline, instance: w, peer: db1 }
            exp_annotations:
              summary: db1 sends no heartbeats
              description: "Your cluster probably suspects this peer by now. If the peer is alive, check the network between it and w. What happened: flatline explain '/var/lib/flatline' --peer 'db1' --at 1970-01-01T00:00:57Z"
      - { eval_time: 2m, alertname: HeartbeatMostPeersSuspected }
      - { eval_time: 2m, alertname: HeartbeatNearMisses }
      - eval_time: 9m
        alertname: HeartbeatNearMisses
        exp_alerts:
          - exp_labels: { severity: warning, job: flatline, instance: w, peer: db2, event: near miss }
            exp_annotations:
              summary: db2 was nearly suspected, at least three times in an hour
              description: "Find the cause before it triggers a failover: flatline explain '/var/lib/flatline' --peer 'db2' --at 1970-01-01T00:07:20Z"

  - name: an alert stays while flatline restarts, and ends with the first heartbeat
    interval: 15s
    input_series:
      - { series: 'up{job="flatline", instance="w"}', values: '1x8 0x3 1x20' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db1"}', values: '1x8 stale _x2 1x8 0x10' }
      - { series: 'flatline_last_heartbeat_timestamp_seconds{job="flatline", instance="w", peer="db1"}', values: '5x8 stale _x2 5x8 300x10' }
    promql_expr_test:
      # at each of the 17 evaluations from 45 s to 4m45s
      - expr: count_over_time(ALERTS{alertname="HeartbeatPeerSuspected", alertstate="firing"}[4m1s])
        eval_time: 4m45s
        exp_samples:
          - labels: '{alertname="HeartbeatPeerSuspected", alertstate="firing", instance="w", job="flatline", peer="db1", severity="critical"}'
            value: 17
    alert_rule_test:
      - { eval_time: 5m30s, alertname: HeartbeatPeerSuspected }

  - name: all peers are silent at once, which is one alert
    interval: 15s
    input_series:
      - { series: 'up{job="flatline", instance="w"}', values: '1x20' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db1"}', values: '0x4 1x16' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db2"}', values: '0x4 1x16' }
      - { series: 'flatline_suspected{job="flatline", instance="w", peer="db3"}', values: '0x4 1x16' }
      - { series: 'flatline_last_heartbeat_timestamp_seconds{job="flatline", instance="w", peer="db1"}', values: '0x3 58x17' }
      - { series: 'flatline_last_heartbeat_timestamp_seconds{job="flatline", instance="w", peer="db2"}', values: '0x3 59x17' }
      - { series: 'flatline_last_heartbeat_timestamp_seconds{job="flatline", instance="w", peer="db3"}', values: '0x3 57x17' }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 4m
        exp_samples: [{ labels: '{alertname="HeartbeatMostPeersSuspected"}', value: 1 }]
    alert_rule_test:
      - eval_time: 4m
        alertname: HeartbeatMostPeersSuspected
        exp_alerts:
          - exp_labels: { severity: critical, job: flatline, instance: w }
            exp_annotations:
              summary: Most peers went silent at once, as seen by w
              description: 'The likely cause is the network of this observer, not the peers. Compare with another observer. What happened: flatline explain ''.flatline/watch'' --at 1970-01-01T00:00:59Z'

  - name: a false positive is work for an hour
    interval: 1m
    input_series:
      - { series: 'up{job="flatline", instance="w"}', values: '1x90' }
      - { series: 'flatline_last_event_timestamp_seconds{job="flatline", instance="w", peer="db1", event="false positive"}', values: '_x5 290x85' }
      - { series: 'flatline_last_event_timestamp_seconds{job="flatline", instance="w", peer="node-a", event="came back"}', values: '_x5 295x85' }
      - { series: 'flatline_last_event_timestamp_seconds{job="flatline", instance="w", peer="db3", event="restarted"}', values: '_x5 295x85' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HeartbeatFalsePositive }
      - eval_time: 6m
        alertname: HeartbeatFalsePositive
        exp_alerts:
          - exp_labels: { severity: warning, job: flatline, instance: w, peer: db1, event: false positive }
            exp_annotations:
              summary: db1 was suspected, but was alive
              description: "See what would have prevented it, and at what cost: flatline explain '.flatline/watch' --peer 'db1' --at 1970-01-01T00:04:50Z"
          - exp_labels: { severity: warning, job: flatline, instance: w, peer: node-a, event: came back }
            exp_annotations:
              summary: node-a was suspected, but came back
              description: "See what would have prevented it, and at what cost: flatline explain '.flatline/watch' --peer 'node-a' --at 1970-01-01T00:04:55Z"
      - { eval_time: 66m, alertname: HeartbeatFalsePositive }

  - name: the watch itself is gone
    interval: 15s
    input_series: [{ series: 'up{job="flatline", instance="w"}', values: '1x4 0x20' }]
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing", alertname="FlatlineWatchDown"})
        eval_time: 4m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: the watch itself did not run for a while
    interval: 15s
    input_series:
      - { series: 'up{job="flatline", instance="w"}', values: '1x40' }
      - { series: 'flatline_observer_pause_seconds_total{job="flatline", instance="w"}', values: '0x10 20x30' }
    alert_rule_test:
      - { eval_time: 2m, alertname: FlatlineWatchPaused }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing", alertname="FlatlineWatchPaused"})
        eval_time: 4m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: the disk is full for five minutes
    interval: 1m
    input_series:
      - { series: 'flatline_recording{job="flatline", instance="w", folder="/var/lib/flatline"}', values: '1 1 0x4 1x5' }
    alert_rule_test:
      - { eval_time: 2m30s, alertname: FlatlineNotRecording }
      - eval_time: 4m
        alertname: FlatlineNotRecording
        exp_alerts:
          - exp_labels: { severity: warning, job: flatline, instance: w, folder: /var/lib/flatline }
            exp_annotations:
              summary: flatline watch on w is not recording
              description: Free up disk space for /var/lib/flatline. Recording then resumes automatically.
      - { eval_time: 8m, alertname: FlatlineNotRecording }

  - name: one stray is no alert, thousands are, and so is one sender of heartbeats that is ignored
    interval: 1m
    input_series:
      - { series: 'flatline_ignored_total{job="flatline", instance="w", reason="stray"}', values: '0 1x19 2001x10' }
      - { series: 'flatline_ignored_total{job="flatline", instance="w", reason="not allowed"}', values: '0x20 0+60x10' }
      - { series: 'flatline_ignored_total{job="flatline", instance="w", reason="too many peers"}', values: '0x30' }
      - { series: 'up{job="flatline", instance="w"}', values: '1x30' }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 15m }
      - expr: count(ALERTS{alertstate="firing"}) by (alertname, reason)
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="FlatlineStrays", reason="stray"}', value: 1 }
          - { labels: '{alertname="FlatlineIgnoresPeers", reason="not allowed"}', value: 1 }
