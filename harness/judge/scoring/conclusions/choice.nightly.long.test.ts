/**
 * Tests that a run of any length rarely names a worse configuration as the sole winner, or only one of two
 * equally good configurations.
 */
import { expect, test } from 'vitest';
import { type DetectorInput, defineDetector, run, z } from '../../../index.ts';

/**
 * A detector that picks a pseudo-random timeout of 450 to 550 ms after each heartbeat. Every value of its
 * `salt` parameter gives an equally good detector.
 */
const wavering = defineDetector({
  name: 'wavering',
  title: 'wavering timeout',
  params: { salt: z.number().describe('Which chance.') },
  create: ({ salt }) => ({
    heartbeat: (at) => at + 450 + 100 * fractionOf(at * salt),
  }),
});

function fractionOf(time: number): number {
  const wild = Math.sin(time) * 43_758.5453;
  return wild - Math.floor(wild);
}

const losses = [{ fault: 'loss', rate: '15%' }] as const;
const scenario = {
  name: 'losses',
  topology: { shape: 'star', senders: 3 },
  warmup: '3s',
  phases: [
    { name: 'lossy', for: '50s', faults: losses },
    { name: 'crashes', for: '5s', faults: [...losses, { fault: 'crash', node: 'senders' }] },
  ],
} as const;

/** The simulated durations to test, from too short to choose a configuration to long enough. */
const LENGTHS = ['5m', '15m', '40m', '1h'];
const RUNS = 400;
const MAX_ERRORS = RUNS / 100;

/** Matches a headline that names a single configuration as the best, and captures its name. */
const ALONE = /(?:^Best(?: so far)?: |; )(\w+ [\w=]+)(?: \(| is the fastest| had the fewest)/;

async function namedAlone(detectors: readonly DetectorInput[]): Promise<string[]> {
  const named: string[] = [];
  for (let seed = 0; seed < RUNS; seed++) {
    const simulate = LENGTHS[seed % LENGTHS.length];
    const { headline } = await run({ scenario, detectors, simulate, seed });
    const [, alone] = ALONE.exec(headline) ?? [];
    if (alone !== undefined) named.push(alone.toLowerCase());
  }
  return named;
}

test('of two equal settings, none is named alone', async () => {
  const named = await namedAlone([1, 2].map((salt) => ({ detector: wavering, params: { salt } })));
  expect(named.length).toBeLessThanOrEqual(MAX_ERRORS);
});

test('of two timeouts that differ by a tenth, the worse one is not named alone', async () => {
  const named = await namedAlone(['fixed:timeout=500ms', 'fixed:timeout=550ms']);
  expect(named.filter((name) => name !== 'fixed 550ms').length).toBeLessThanOrEqual(MAX_ERRORS);
  // Enough runs must name a winner. If almost none did, the test could not catch a wrong choice.
  expect(named.length).toBeGreaterThan(RUNS / 10);
});
