# The steps of the kits up to 0.3.0 that have no file `steps`. Sourced by replay.sh.
t api node api.ts
t validate f validate ./cable.yaml ./gossip.yaml ./storm.ts
t config-list f run --list
t config f run --project simulated -o new
t traces-of-config f run --project wan -o new
t own-everything f run ./storm.ts ./cable.yaml -d ./three-missed.ts ./zod-detector.ts:factor=3 system:./my-system.ts --simulate 5m --reporter terminal,json,html,csv,markdown,junit,github,jsonl,./slack.ts --no-config -o new
t own-pattern f run one-crash -p ./rumours.ts swim --simulate 5m --no-config -o new
for r in stored-run stored-patterns killed shard-1; do t "report-$r" f report "stored/out/runs/$r" --reporter json,html,markdown,csv,junit --out "copy-$r"; done
t merge f merge stored/out/runs/shard-1 stored/out/runs/shard-2 -o new
t figure f report stored/out/runs/stored-run --figure tradeoff -o tradeoff.svg
t baseline f compare stored/baseline.json stored/out/runs/stored-run
t tune-run f tune stored/out/runs/stored-run -o new
t tune-trace f tune stored/hour.fltrace --target "detection_time p(99) < 10s" --from fixed:timeout=1s -o new
t tune-system f tune stored/hour.fltrace --system ./my-system.ts --settings settings/my-system.yaml -o new
t tune-akka f tune stored/hour.fltrace --system akka:acceptable-heartbeat-pause=5s --target "false_positive_rate < 1/d" -o new
t info f trace info stored/hour.fltrace --json
t export f trace export stored/hour.fltrace --anonymous -o anonymous.fltrace
t explain f explain ./three-missed.ts
t explain-system f explain system:akka
t detectors-check f detectors check ./three-missed.ts

# Since 0.2.0
t headline node headline.ts
t config-yaml f run --config yaml/flatline.config.yaml -o new
t explain-product f explain ./members.ts
t explain-client f explain ./members-with-client.ts
t report-real f report stored/out/runs/real-run --reporter json,html,markdown,csv,junit --out copy-real
t tune-watch f tune stored/watch -o new
t explain-event f explain stored/watch --json
t letter f letter stored/watch --until 2026-12-25 --json
t tune-settings f tune --system kubernetes --settings settings/deployment.yaml -o new
t tune-log f tune settings/sentinel.log --system redis-sentinel -o new
t network f run lossy-link --network stored/hour.fltrace --simulate 2m --no-config -o new
t cliff f cliff pause -d fixed:timeout=1s --simulate --trials 2 --step 500ms --up-to 3s --json

# Since 0.3.0
t report-outage f report stored/outage --reporter json,html,markdown --out copy-outage
t explain-outage f explain stored/outage
t own-outage f outage --write ./writes.sh --ok '^OK' --break 'touch broken; sleep 1; rm broken' --times 1 --calm 1s --compare stored/outage -o new/outage
t regions f run crash --network sites.csv:berlin,paris,rome -d phi --simulate 1m --no-config -o new
t tune-regions f tune --system etcd --network azure:eastus,westeurope --json -o new
t tune-any-system f tune --settings settings/deployment.yaml --json -o new
t polite-stop f run shutdown -d fixed:timeout=500ms --simulate 1m --no-config -o new
t figure-table f report stored/out/runs/stored-run --figure tradeoff --highlight phi -o table.tex
