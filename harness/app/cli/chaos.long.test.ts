/** Checks that a chaos search finds planted bugs, and raises no alarm for the same subjects without them. */
import { expect, test } from 'vitest';
import {
  copyPattern,
  expectNoAlarm,
  listVerdicts,
  PATTERNS,
  search,
} from '../../dev/testing/chaos-searches.ts';

const DETECTOR = new URL('../../base/detector.ts', import.meta.url);

test('a correct detector raises no alarm, and its bounds are printed', () => expectNoAlarm(200));

test('a rule that no trial exercised is inconclusive', async () => {
  const own = 'chaos: { kinds: [latency] }\ntrials: 5\n';
  const run = await search(['-d', 'fixed'], { 'scenarios/chaos.yaml': own });
  expect(listVerdicts(run)).toEqual(['fixed detection inconclusive', 'fixed recovery pass']);
  expect(run.exitCode).toBe(2);
  expect(run.output).toContain('1 of 2 checks stayed inconclusive');
});

test('a detector whose timeout doubles with each late heartbeat fails on detection', async () => {
  const source = `import { defineDetector } from '${DETECTOR}';
    export default defineDetector({
      create() {
        let timeout = 300;
        let last = Infinity;
        return {
          heartbeat(at) {
            if (at - last > 150) timeout *= 2;
            last = at;
            return at + timeout;
          },
        };
      },
    });`;
  const run = await search(['-d', './doubling.js'], { 'doubling.js': source });
  expect(run.exitCode).toBe(1);
  expect(listVerdicts(run)).toEqual(['doubling detection fail', 'doubling recovery pass']);
  expect(run.output).toMatch(
    /suspected within 1\.5s .* in trial \d+, n\d was (down|silent) at [\d.]+m?s, and /,
  );
});

test('gossip fails on recovery if a restarted node reuses its counter values', async () => {
  const files = {
    'counters.ts': copyPattern('counters.ts', 'node.incarnation * COUNTS_PER_INCARNATION', '0'),
    'reused.ts': copyPattern('gossip.ts', `${PATTERNS}counters.ts`, './counters.ts'),
  };
  // With a fanout of 1, a counter sometimes takes longer than the default timeout to reach a node.
  const flags = ['-p', 'gossip:fanout=2', '-p', './reused.ts:fanout=2', '--trials', '30'];
  const run = await search(flags, files);
  expect(listVerdicts(run)).toEqual([
    'gossip fanout=2 detection pass',
    'gossip fanout=2 recovery pass',
    './reused.ts fanout=2 detection pass',
    './reused.ts fanout=2 recovery fail',
  ]);
});
