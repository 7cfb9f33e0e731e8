import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { countTuningHeartbeats } from '../../judge/scoring/margins/recording.ts';
import { DecisiveGaps } from '../../judge/tuning/search/excerpts.ts';
import { createCriteria, listAllowedCounts } from '../../judge/tuning/search/goals.ts';
import { measureMemory } from '../../judge/tuning/search/memory.ts';
import { findBestScreened } from '../../judge/tuning/search/screening.ts';
import { openSearchSpace } from '../../judge/tuning/search/space.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from '../scenario/load.ts';
import { toSearchSubject } from './candidates.ts';
import { FitPool } from './pool.ts';
import { joinTuningTrials, recordScenarios } from './record.ts';

const scenario = {
  name: 'uneven',
  heartbeat: { interval: '1s' },
  background: [
    { fault: 'latency', from: 'n1', law: 'lognormal:median=200ms,sigma=0.6' },
    { fault: 'latency', from: ['n2', 'n3'], law: 'lognormal:median=10ms,sigma=1' },
  ],
  phases: [
    { name: 'service', for: '3h' },
    { name: 'crashes', for: '60s', faults: [{ fault: 'crash', node: 'senders' }] },
  ],
};
const load = (detector) =>
  loadScenario(scenario, SIMULATED_CAPABILITIES, {
    trials: 8,
    detectors: parseDetectorInputs([detector], '.'),
  });
const pool = new FitPool(1, 0, new AbortController().signal);
const recording = joinTuningTrials(await recordScenarios([await load('fixed')], pool), 1000);
const goal = { kind: 'budget', perHour: 0.4 };
const criteria = createCriteria(goal, recording, undefined);

async function openScreened(detector) {
  const space = await openSearchSpace(toSearchSubject((await load(detector)).candidates[0]), recording);
  return { ...space, gaps: new DecisiveGaps(recording, listAllowedCounts(goal, recording)) };
}

// The longest gaps are all on one link, so the adaptive detectors must first learn those of the others.
test.each(['fixed', 'chen', 'phi:window=100', 'akka:window=100,minStd=1ms,pause=200ms', 'increasing'])(
  'screening finds the margin and the score of a full search for %s',
  async (detector) => {
    const space = await openScreened(detector);
    const curve = space.ranges.curveOf(space.ranges.start);
    const expected = space.replayer.findBest(curve, criteria);
    expect(expected).toBeDefined();
    expect(findBestScreened(space, curve, criteria)).toEqual(expected);
  },
);

test('a user’s detector is screened too, and replayed in full only once', async () => {
  let heard = 0;
  const counting = defineDetector({
    name: 'counting',
    params: { timeout: '2s' },
    grid: () => ({ timeout: [1000, 4000] }),
    create: ({ timeout }) => ({
      heartbeat(at) {
        heard++;
        return at + timeout;
      },
    }),
  });
  const space = await openScreened(counting);
  const curve = space.ranges.curveOf(space.ranges.start);
  // The first search learns the gaps that decide.
  findBestScreened(space, curve, criteria);
  // A new replayer remembers no close calls.
  const again = { ...(await openScreened(counting)), gaps: space.gaps };
  heard = 0;
  findBestScreened(again, curve, criteria);
  expect(Math.floor(heard / countTuningHeartbeats(recording))).toBe(1);
});

test.each([
  ['fixed', 32],
  ['phi:window=100', 384],
  ['akka', 1100],
  ['phi:window=5000', undefined],
  ['increasing', undefined],
])('%s needs %s heartbeats before an excerpt', async (detector, expected) => {
  const { definition, subject } = await openScreened(detector);
  expect(measureMemory(definition, subject.params, 1000)).toBe(expected);
});
