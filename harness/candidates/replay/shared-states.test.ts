import { expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { FamilyDetector } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import { planFirstTestTrial } from '../../dev/testing/scenarios.ts';
import { simulateTestTrial } from '../../dev/testing/simulated.ts';
import { TrialScorer } from '../../judge/scoring/trial.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { SharedStates } from './shared-states.ts';

const INTERVAL = 100;

function listTwoMargins(detector: string, others = {}): Candidate[] {
  const definition = detectors[detector]!;
  const { param } = definition.family!;
  const margins = definition.grid({ interval: INTERVAL })[param]!;
  return [margins[0], margins.at(-1)].map((margin) => {
    const params = { ...definition.params.parse({}), ...others, [param]: margin };
    return { label: `${detector} ${JSON.stringify(params)}`, detector, params };
  });
}

const families = Object.keys(detectors).filter((name) => detectors[name]!.family);
const candidates = [
  ...families.flatMap((name) => listTwoMargins(name)),
  ...listTwoMargins('phi', { window: 10 }),
  ...listTwoMargins('phi', { minTimeout: 250 }),
];

async function score(trial: RecordedTrial, candidates: Candidate[]) {
  const plan = { candidates, expectations: [], phases: [], falseAlarmsPerTest: 1e-6 };
  return (await TrialScorer.create({ ...plan, assumesCrashes: true })).score(trial).candidates;
}

test.each([
  ['in order', '10ms'],
  ['reordered', '200ms'],
])('settings that share a state score as they do alone, with heartbeats %s', async (_, jitter) => {
  const plan = planFirstTestTrial({
    // The assumed crashes are spread over all trials, so the one that runs gets few.
    trials: 512,
    topology: { shape: 'star', senders: 2 },
    heartbeat: { interval: `${INTERVAL}ms`, transport: 'oneshot' },
    phases: [
      {
        name: 'only',
        for: '8s',
        faults: [
          { fault: 'loss', rate: '10%' },
          { fault: 'latency', delay: '200ms', jitter },
          { fault: 'crash', node: 'n1', at: '3s', for: '1s' },
          { fault: 'pause', node: 'observer', at: '5s', for: '1s' },
        ],
      },
    ],
  });
  const trial = await simulateTestTrial(plan);
  const alone = [];
  for (const candidate of candidates) alone.push(...(await score(trial, [candidate])));
  expect(alone.flatMap((scored) => scored!.failures)).toEqual([]);
  expect(alone.some((scored) => scored!.whole.suspected > 0)).toBe(true);
  expect(await score(trial, candidates)).toEqual(alone);
});

test('a state is replayed once for each life and key', () => {
  const at = Float64Array.of(0, 100, 250);
  const life = { at, sentAt: at, seq: Uint32Array.of(0, 1, 2) };
  const states = new SharedStates();
  let heartbeats = 0;
  const replay = (margin: number, replayed = life, key = 'a') => {
    const state = {
      centre: 0,
      spread: 10,
      heartbeat(arrival: number) {
        heartbeats++;
        this.centre = arrival + 100;
      },
    };
    const detector = states.share(new FamilyDetector(state, margin), replayed, key);
    return Array.from(at, (arrival, seq) => detector.heartbeat(arrival, seq, arrival));
  };
  expect([replay(1), replay(2), heartbeats]).toEqual([[110, 210, 360], [120, 220, 370], 3]);
  replay(1, { ...life });
  replay(1, life, 'b');
  expect(heartbeats).toBe(9);
});
