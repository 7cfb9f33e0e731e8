import { expect, test } from 'vitest';
import type { TruthPolicy } from '../../../base/model/scenario.ts';
import { toPlannedTrials } from '../../../base/model/trial-plan.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import {
  buildTestPlannedScenario,
  simulateTestTrial,
  type TestFaultInput,
} from '../../../dev/testing/simulated.ts';
import { createInMemoryTrialSource } from '../../../dev/testing/trials.ts';
import { getGroundTruth } from '../../../trace/trial.ts';
import { estimatePlannedSampleSize } from '../checks/planned-sample.ts';
import { scoreScenario } from '../score.ts';

const time = { from: 'senders', to: 'observer', at: '2s', every: '4s', for: '1s' } as const;
const uses = ['fixed', 'phi'].map((use) => ({ use, with: {}, grid: {} }));

async function scored(fault: TestFaultInput, partitioned: TruthPolicy['partitioned']) {
  const { plans, problems } = planTestTrials({
    truth: { partitioned },
    phases: [{ name: 'cut', for: '20s', faults: [fault] }],
  });
  expect(problems).toEqual([]);
  const trial = await simulateTestTrial(plans[0]!);
  const { candidates } = await resolveCandidates(uses, 100, '.');
  const { result } = (await scoreScenario(buildTestPlannedScenario(plans, candidates), () =>
    createInMemoryTrialSource([trial]),
  ))!;
  // Confidence intervals are left out of the comparison. A partition hits all links together and so widens
  // them, whereas packet loss hits each link independently.
  const values = result.rows.map(({ metrics }) =>
    Object.entries(metrics).map(([id, { value, n, views }]) => [id, value, n, views]),
  );
  return {
    rows: result.rows,
    values,
    truth: getGroundTruth(trial),
    sample: estimatePlannedSampleSize(toPlannedTrials(plans)),
  };
}

test.for<[string, TestFaultInput]>([
  ['loss of 100 %', { fault: 'loss', rate: '100%', ...time }],
  ['a reset', { fault: 'reset', ...time }],
])('%s is scored like a partition', async ([, fault]) => {
  for (const policy of ['trust', 'suspect'] as const) {
    const partition = await scored({ fault: 'partition', kind: 'drop', ...time }, policy);
    expect(partition.truth).toHaveLength(15);
    expect(partition.rows[0]!.metrics).toMatchObject({
      false_positives: { value: policy === 'trust' ? 15 : 0 },
      unreachable_time_p50: { n: 5, views: 15 },
    });
    const { values, truth, sample } = await scored(fault, policy);
    expect({ values, truth, sample }).toEqual({
      values: partition.values,
      truth: partition.truth,
      sample: partition.sample,
    });
  }
});

test('a link that loses almost everything is not cut', async () => {
  const { truth, sample } = await scored({ fault: 'loss', rate: '99%', ...time }, 'suspect');
  expect(truth).toEqual([]);
  expect(sample.partitions).toBe(0);
});
