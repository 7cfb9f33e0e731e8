/** A seed gives the same results on every machine and in every version. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { createInMemoryTrialSource } from '../../../dev/testing/trials.ts';
import { scoreScenario } from '../../../judge/scoring/score.ts';
import { collectSentHeartbeats } from '../../../trace/sent.ts';
import type { ScenarioInput } from '../../scenario/schema.ts';

/**
 * Hashes of the results. Change them only if trials or scores change on purpose, and say so in the changelog:
 * results before and after it are not comparable digit by digit. If they change with Node, its mathematical
 * functions round differently: then “always give the same result” (docs/limits.md) holds for one version of
 * Node only, and that page must say so.
 */
const GOLDEN = {
  heartbeats: '62427f5aacc7ddc2',
  metrics: '70e4d727f11d21cd',
};

/** A scenario that uses all distributions, and all faults that change timing. */
const given: Partial<ScenarioInput> = {
  topology: { shape: 'all-to-all', nodes: 3 },
  heartbeat: { interval: '50ms' },
  warmup: '2s',
  simulated: {
    delay: 'lognormal:median=2ms,sigma=0.7',
    lag: 'exponential:mean=1ms',
    restart: 'normal:mean=50ms,sd=40ms',
  },
  background: [
    { fault: 'latency', delay: '20ms', jitter: '15ms' },
    { fault: 'latency', law: 'pareto:scale=2ms,shape=1.8', from: 'n1' },
    { fault: 'reorder', rate: '10%', by: 'uniform:min=0ms,max=200ms' },
  ],
  phases: [
    {
      name: 'trouble',
      for: '20s',
      faults: [
        { fault: 'loss', rate: '5%' },
        { fault: 'crash', node: 'n1', at: '1s', every: '5s', for: '2s' },
        { fault: 'pause', node: 'n2', every: { mean: '3s' }, for: '400ms' },
        { fault: 'slow', node: 'n3', work: 'empirical:p0=0ms,p50=1ms,p100=30ms', at: '8s', for: '3s' },
        { fault: 'clock-drift', node: 'n2', ppm: 333 },
      ],
    },
  ],
};
const METRICS = ['detection_time_mean', 'false_positives', 'false_positive_duration', 'query_accuracy'];

test('a seed gives the same heartbeats and metrics as before', async () => {
  const { plans, problems } = planTestTrials(given);
  expect(problems).toEqual([]);
  const uses = ['fixed', 'chen', 'bertier', 'phi', 'akka', 'cassandra', 'weibull', 'rto'];
  const { candidates } = await resolveCandidates(
    uses.map((use) => ({ use, with: {}, grid: {} })),
    50,
    '.',
  );
  const trial = await simulateTestTrial(plans[0]!);
  const heartbeats = createHash('sha256');
  for (const { heard } of trial.observations)
    for (const column of [heard.at, heard.seq, heard.sentAt, heard.incarnation ?? heard.seq.map(() => 0)])
      heartbeats.update(column);
  for (const link of trial.plan.links) {
    const { at, seq } = collectSentHeartbeats(trial, link);
    heartbeats.update(at).update(seq);
  }
  const { result } = (await scoreScenario(buildTestPlannedScenario(plans, candidates), () =>
    createInMemoryTrialSource([trial]),
  ))!;
  const metrics = result.rows.map(({ label, metrics: own }) => [
    label,
    ...METRICS.map((id) => own[id]!.value),
  ]);
  expect(result.invalid).toEqual([]);
  expect({
    heartbeats: heartbeats.digest('hex').slice(0, 16),
    metrics: createHash('sha256').update(JSON.stringify(metrics)).digest('hex').slice(0, 16),
  }).toEqual(GOLDEN);
});
