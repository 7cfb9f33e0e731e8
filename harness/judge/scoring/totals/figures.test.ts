import { expect, test } from 'vitest';
import type { PooledResult } from '../../../base/result.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { replaceRowCrashes, SAMPLE_RUN_RESULT } from '../../../dev/testing/results.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { createInMemoryTrialSource, scoreScriptedTrials } from '../../../dev/testing/trials.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { poolScenarios, type ScoredScenario } from '../aggregation/pool.ts';
import { scoreScenario } from '../score.ts';
import { poolFigures } from './figures.ts';
import { groupScenarios } from './summary.ts';

const detectors = [{ use: 'fixed', with: {}, grid: { timeout: ['300ms', '3s'] } }];

/** Scores a scenario in which most nodes crash so late that the trial ends before a 3 s timeout expires. */
const late = (name: string, first: string) =>
  scoreScriptedTrials(
    {
      warmup: '3s',
      topology: { shape: 'star', senders: 4 },
      phases: [
        {
          name: 'a',
          for: '12s',
          faults: [
            { fault: 'crash', node: 'n1', at: first },
            ...['n2', 'n3', 'n4'].map((node) => ({ fault: 'crash' as const, node, at: '10s' })),
          ],
        },
      ],
    },
    { name, detectors },
  );

test('the typical detection is the median in the table, also over several scenarios and in any order', async () => {
  const scored = [await late('one', '2s'), await late('other', '2.03s')];
  const results = scored.map((score) => score.result);
  const [pooled] = poolScenarios(scored) as [PooledResult];
  for (const given of [...results.map((result) => [result]), results, results.toReversed()]) {
    const rows = given.length === 1 ? given[0]!.rows : pooled.rows;
    for (const setting of groupScenarios(given)[0]!.configurations) {
      const { metrics } = rows.find(({ label }) => label === setting.label)!;
      expect(setting.typical).toBeCloseTo(metrics['detection_time_p50']!.value!, 3);
    }
  }
  expect(results[0]!.rows.map(({ figures }) => figures)).toMatchObject([
    { crashes: 4, unnoticed: 0, slowest: expect.closeTo(285, 0) as number },
    { crashes: 4, unnoticed: 3, slowest: expect.closeTo(2985, 0) as number },
  ]);
  expect(pooled.rows[1]!.figures).toMatchObject({ crashes: 8, unnoticed: 6 });
});

test('a pooled row and its setting have one interval of the false-positive rate', async () => {
  const stalled = (name: string, length: string) => {
    const faults = [{ fault: 'stall', node: 'observer', at: '5s', for: length }] as const;
    return scoreSimulated({ phases: [{ name: 'a', for: '20s', faults: [...faults] }] }, name);
  };
  const scored = [await stalled('short', '100ms'), await stalled('long', '1s')];
  const [{ rows }] = poolScenarios(scored) as [PooledResult];
  const { configurations } = groupScenarios(scored.map((score) => score.result))[0]!;
  expect(rows.map(({ figures }) => figures.falsePositives)).toEqual([3, 0]);
  for (const [i, { figures, metrics }] of rows.entries()) {
    expect(metrics['false_positive_rate']).toMatchObject(figures.perHour);
    expect(configurations[i]!.perHour).toEqual(figures.perHour);
  }
  // Three links observed twice for 20 s give 1/30 link-hours. The bound is tripled, because one stall of the
  // observer could have hit all three links.
  expect(rows[1]!.figures.perHour.high).toBeCloseTo(3 * Math.log(20) * 30, 6);
  // The two-sided 95% upper bound for a count of 0 is ln 40.
  expect(rows[1]!.metrics['false_positives']!.high).toBeCloseTo(3 * Math.log(40), 4);
});

async function scoreSimulated(given: Partial<ScenarioInput>, name: string): Promise<ScoredScenario> {
  const { candidates } = await resolveCandidates(detectors, 100, '.');
  const trial = await simulateTestTrial(planFirstTestTrial(given));
  return (await scoreScenario(buildTestPlannedScenario([trial.plan], candidates, name), () =>
    createInMemoryTrialSource([trial]),
  ))!;
}

test('a crash that one observer did not notice is unnoticed', () => {
  const [row] = SAMPLE_RUN_RESULT.scenarios[0]!.rows;
  const one = replaceRowCrashes(row!, [[100, 200], [300]]);
  const other = replaceRowCrashes(row!, [[null, 900], [400, 500], [null]]);
  expect(one.figures).toMatchObject({ crashes: 2, typical: 200, slowest: 300, unnoticed: 0 });
  expect(other.figures).toMatchObject({ crashes: 3, typical: 900, slowest: 900, unnoticed: 2 });
  expect(poolFigures([one, other])).toMatchObject({ crashes: 5, typical: 400, slowest: 900, unnoticed: 2 });
});

test('a suspicion from before a crash is no detection if hardly any other crash was noticed', () => {
  const row = replaceRowCrashes(SAMPLE_RUN_RESULT.scenarios[0]!.rows[0]!, [[0], [null], [null]]);
  expect(row.figures).toMatchObject({ typical: null, slowest: null, unnoticed: 2 });
});

test('rows that were pooled before give other figures in other company', () => {
  const [row] = SAMPLE_RUN_RESULT.scenarios[0]!.rows;
  const [a, b, c] = [100, 200, 300].map((time) => replaceRowCrashes(row!, [[time]]));
  const groups = [[a!, b!], [a!, c!], [a!], [a!, b!, c!], [a!, b!], [a!, b!]];
  expect(groups.map((rows) => poolFigures(rows).slowest)).toEqual([200, 300, 100, 300, 200, 200]);
});
