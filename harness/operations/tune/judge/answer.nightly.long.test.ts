import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import { Rng } from '../../../base/stats/random.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../../catalogue/systems/model/figures.ts';
import {
  getModelDetectorDefinition,
  parseModelParams,
} from '../../../catalogue/systems/model/modelled-detector.ts';
import { describeDefaultModel } from '../../../dev/testing/default-model.ts';
import { buildModelFromFlags } from '../../../trace/generate/flags.ts';
import { generateHeartbeats } from '../../../trace/generate/generate.ts';
import { evaluateSystemSettings } from './answer.ts';

const DAY: Ms = 86_400_000;

/** Counts how often a system's model suspects a live peer in a month of generated heartbeats. */
function replayed(system: System, values: SettingValues, network: string): number {
  const model = system.model(values);
  const { interval } = model;
  const detector = getModelDetectorDefinition(model).create(parseModelParams(model), {
    interval,
    phase: 0.3,
  });
  const tcp = system.transport === 'stream';
  // Random loss is turned off for TCP, because the prediction ignores that a retransmission can be lost too.
  const flags = { model: network, interval: `${interval}ms`, tcp, ...(tcp && { loss: '0%' }) };
  const { model: heartbeats } = buildModelFromFlags(flags);
  let deadline = Number.POSITIVE_INFINITY;
  let count = 0;
  const making = generateHeartbeats(heartbeats, (30 * DAY) / interval, { from: 'a', to: 'b' }, new Rng(5), {
    heard(seq, sentAt, at) {
      if (at > deadline) count++;
      deadline = detector.heartbeat(at, seq, sentAt);
    },
    lost: () => undefined,
  });
  while (!making.next().done);
  return count;
}

test.each([
  ['kafka:2.8', 'bursts'],
  ['kafka:broker', 'wifi'],
  ['kafka:broker', 'gc'],
  ['tikv:store-disconnected', 'outages'],
  ['keepalived', 'bursts'],
])('%s on %s: as many false positives as in generated heartbeats', (name, network) => {
  const system = systems[name]!;
  const today = getDefaultSettingValues(system);
  const { options } = evaluateSystemSettings(describeDefaultModel(name, system, today));
  const expected = options.find(({ changes }) => Object.keys(changes).length === 0)!.falsePositives[network]!;
  const found = replayed(system, today, network);
  // A count of rare events varies by about its square root.
  expect(Math.abs(found - expected), `${found} instead of ${expected}`).toBeLessThan(
    0.1 * expected + 3 * Math.sqrt(expected) + 1,
  );
});

test.each(Object.entries(systems))(
  '%s: calmer values are slower, and a recording can judge them',
  (name, system) => {
    const today = getDefaultSettingValues(system);
    const { options, interval } = evaluateSystemSettings(describeDefaultModel(name, system, today));
    expect(options.filter(({ changes }) => Object.keys(changes).length === 0)).toHaveLength(1);
    const counts = options.flatMap(({ falsePositives }) => falsePositives['outages'] ?? []);
    // No timer bounds a refutation by gossip, and no fault decides how long a task runs.
    const isUncounted = predictFigures(system).atMost || options[0]!.survives === undefined;
    expect(counts).toHaveLength(isUncounted ? 0 : options.length);
    const times = options.map(({ takeover }) => takeover.longest);
    // TCP retransmits at growing intervals, so a slightly longer timeout does not always reduce false
    // positives.
    for (const [i, count] of counts.entries())
      for (const [j, other] of counts.entries())
        if (times[i]! < times[j]!) expect(count).toBeGreaterThanOrEqual(0.6 * other);
    const { interval: own, holder } = system.model(today);
    expect(interval).toBeLessThanOrEqual(1.05 * Math.min(own, holder?.interval ?? own));
  },
);
