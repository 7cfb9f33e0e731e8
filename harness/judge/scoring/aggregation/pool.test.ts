import { expect, test } from 'vitest';
import type { Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import {
  buildCrashEvidence,
  buildFalsePositiveEvidence,
  buildTestCrashOutcome,
  buildTestEvidence,
} from '../../../dev/testing/literal-evidence.ts';
import { buildTestRow, buildTestScenarioResult } from '../../../dev/testing/literal-rows.ts';
import { compactEvidenceForPooling, poolScenarios } from './pool.ts';

const scored = (id: string, given: Partial<ScenarioResult> = {}, rows: Row[] = [buildTestRow('fixed')]) => ({
  result: buildTestScenarioResult(id, rows, given),
  evidence: new Map(rows.map(({ label }) => [label, buildTestEvidence()])),
});
const titles = (...scenarios: ReturnType<typeof scored>[]) =>
  poolScenarios(scenarios).map((pooled) => pooled.scenarios);

test('pools the evidence and the figures of each candidate', () => {
  const scenario = (id: string, times: number[], falsePositives: number) => ({
    result: buildTestScenarioResult(id, [
      buildTestRow('fixed', { falsePositives }),
      buildTestRow('phi', { falsePositives: 1 }),
    ]),
    evidence: new Map([
      ['fixed', buildCrashEvidence(times.map((time) => buildTestCrashOutcome(time)))],
      ['phi', buildCrashEvidence([buildTestCrashOutcome(900)])],
    ]),
  });
  const [pooled] = poolScenarios([scenario('a', [100, 500], 3), scenario('b', [200], 4)]);
  const { rows, ...rest } = pooled!;
  expect(rest).toStrictEqual({ cluster: 'live', interval: 100, scenarios: ['a', 'b'] });
  expect(rows).toMatchObject([
    {
      label: 'fixed',
      crashes: 3,
      metrics: { detection_time_p50: { value: 200 } },
      figures: { falsePositives: 7 },
    },
    {
      label: 'phi',
      crashes: 2,
      metrics: { detection_time_p50: { value: 900 } },
      figures: { falsePositives: 2 },
    },
  ]);
});

test('keeps projects and clusters apart', () => {
  const kinds = [{}, { project: 'edge' }, { cluster: 'simulated' }] as const;
  const pooled = poolScenarios(
    [1, 2].flatMap((round) => kinds.map((kind, i) => scored(`${i}.${round}`, kind))),
  );
  expect(pooled).toMatchObject([
    { cluster: 'live', scenarios: ['0.1', '0.2'] },
    { cluster: 'live', project: 'edge', scenarios: ['1.1', '1.2'] },
    { cluster: 'simulated', scenarios: ['2.1', '2.2'] },
  ]);
});

test('needs two scenarios that are valid and complete', () => {
  const others = [
    scored('invalid', { invalid: ['late timers'] }),
    scored('stopped', { state: 'interrupted' }),
  ];
  expect(titles(...others)).toEqual([]);
  expect(titles(...others, scored('a'))).toEqual([]);
  expect(titles(...others, scored('a'), scored('b'))).toEqual([['a', 'b']]);
});

test('takes the most common interval, and the first of equally common ones', () => {
  const every = (...intervals: number[]) =>
    titles(...intervals.map((interval, i) => scored(`s${i}`, { interval })));
  expect(every(50, 200, 200, 300)).toEqual([['s1', 's2']]);
  expect(every(200, 50, 50, 200)).toEqual([['s0', 's3']]);
  expect(every(50, 200)).toEqual([]);
});

test('leaves out a candidate that threw, is missing or has other parameters in one scenario', () => {
  const first = scored(
    'a',
    {},
    ['same', 'threw', 'missing', 'changed'].map((label) => buildTestRow(label)),
  );
  const second = scored('b', {}, [
    buildTestRow('same'),
    buildTestRow('threw'),
    buildTestRow('changed', {}, { params: { window: 5 } }),
  ]);
  second.evidence.delete('threw');
  expect(poolScenarios([first, second])[0]!.rows.map(({ label }) => label)).toEqual(['same']);
  second.evidence.delete('same');
  expect(poolScenarios([first, second])).toEqual([]);
});

test('evidence for pooling is the same without its columns', () => {
  const evidence = {
    ...buildFalsePositiveEvidence([1, 2]),
    crashes: buildCrashEvidence([buildTestCrashOutcome(100)]).crashes,
  };
  const kept = compactEvidenceForPooling({ ...evidence, columns: {} as never });
  expect(kept).toStrictEqual(evidence);
  // A detection curve stays cached as long as its statistics object exists, so that object must be a copy.
  expect(kept.crashes).not.toBe(evidence.crashes);
});
