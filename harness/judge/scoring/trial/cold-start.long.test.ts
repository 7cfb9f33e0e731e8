import { expect, test } from 'vitest';
import type { ResultWarning } from '../../../base/result.ts';
import {
  type DetectorSpecList,
  type HeartbeatArrivalFunction,
  scoreScriptedTrials,
} from '../../../dev/testing/trials.ts';

type ScenarioOverrides = Parameters<typeof scoreScriptedTrials>[0];

const LOSS = { fault: 'loss', rate: '10%' } as const;
const COLD: ScenarioOverrides = { phases: [{ name: 'lossy', for: '20s', faults: [LOSS] }] };

/** This detector has one false positive for each lost heartbeat, whatever its window. */
function buildChen(window: number): DetectorSpecList {
  return [{ use: 'chen', with: { alpha: '50ms', window }, grid: {} }];
}

/** Loses one heartbeat per second and link, for some seconds after the warm-up. */
function loseFor(seconds: number): HeartbeatArrivalFunction {
  return (_, at, seq) => (seq % 10 === 5 && seq > 30 && seq < 30 + 10 * seconds ? undefined : at + 1);
}

async function findColdStarts(
  scenario: ScenarioOverrides,
  detectors: DetectorSpecList,
  network: HeartbeatArrivalFunction,
): Promise<ResultWarning[]> {
  const { result } = await scoreScriptedTrials(
    { topology: { shape: 'star', senders: 20 }, warmup: '3s', trials: 1, ...scenario },
    { detectors, network },
  );
  expect(result.rows[0]!.figures.falsePositives).toBeGreaterThanOrEqual(20);
  return result.warnings.filter(({ id }) => id === 'cold-start');
}

test('warns once if false positives fall off while windows fill', async () => {
  const warnings = await findColdStarts(COLD, [...buildChen(1000), ...buildChen(500)], loseFor(11));
  expect(warnings).toHaveLength(1);
  expect(warnings[0]!.message).toMatch(/200 of its 220 false positives .* still learning .* 1 more/);
  expect(warnings[0]).not.toHaveProperty('candidate');
});

test.each<[string, ScenarioOverrides, DetectorSpecList, number]>([
  ['a rate that falls only a little', COLD, buildChen(1000), 18],
  ['a fixed timeout', COLD, [{ use: 'fixed', with: { timeout: '150ms' }, grid: {} }], 11],
  [
    'a window that the warm-up fills',
    { background: [LOSS], phases: [{ name: 'a', for: '20s' }] },
    buildChen(30),
    1,
  ],
  [
    'a fault that ends early',
    { phases: [{ name: 'a', for: '20s', faults: [{ ...LOSS, for: '11s' }] }] },
    buildChen(1000),
    11,
  ],
  [
    'the onset of a delay',
    { phases: [{ name: 'a', for: '20s', faults: [{ fault: 'latency', delay: '100ms' }] }] },
    buildChen(1000),
    1,
  ],
])('does not take %s for a cold start', async (_, scenario, detectors, seconds) => {
  expect(await findColdStarts(scenario, detectors, loseFor(seconds))).toEqual([]);
});
