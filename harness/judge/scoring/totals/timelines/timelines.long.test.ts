import { expect, test } from 'vitest';
import { scoreScriptedTrials } from '../../../../dev/testing/trials.ts';
import { classifySuspicion } from './suspicions.ts';

const detectors = [{ use: 'fixed', with: { timeout: '250ms' }, grid: {} }];
const row = 'fixed timeout=250ms';

/** Scores trials with a heartbeat every 100 ms, in which one peer's heartbeats are lost for half a second. */
async function score(overrides, { peer = 'n2', from = 5000 } = {}) {
  const loss = {
    fault: 'loss',
    rate: '100%',
    from: peer,
    to: 'observer',
    at: `${from - 3000}ms`,
    for: '500ms',
  };
  const phases = overrides.phases.map((phase) => ({ ...phase, faults: [...phase.faults, loss] }));
  const network = (link, sentAt) =>
    link.from === peer && sentAt >= from && sentAt < from + 500 ? undefined : sentAt + 1;
  const { result } = await scoreScriptedTrials(
    { warmup: '3s', ...overrides, phases },
    { detectors, network },
  );
  expect(result.invalid).toEqual([]);
  return result;
}

const createPhase = (length, ...faults) => ({ name: 'a', for: length, faults });
const CRASH = { fault: 'crash', node: 'n1', at: '6s' };

test('a short trial is whole, with its heartbeats, faults, pauses and both kinds of suspicion', async () => {
  const faults = [CRASH, { fault: 'pause', node: 'observer', at: '4s', for: '100ms' }];
  const [timeline, ...others] = (await score({ phases: [createPhase('10s', ...faults)] })).timelines;
  expect(others).toEqual([]);
  expect(timeline).toMatchObject({ from: 0, until: 13_000, length: 13_000, lanesLeftOut: 0, moments: [] });
  expect(timeline.faults).toEqual([
    { name: 'loss', strength: '100%', peers: ['n2'], from: 5000, until: 5500 },
  ]);
  const [n1, n2] = timeline.lanes;
  expect(n1.observerStates).toEqual([{ state: 'stalled', from: 7000, until: 7100 }]);
  expect(n1.suspicions).toEqual([
    {
      row,
      kind: 'detection',
      crashedAt: n1.peerStates[0].from,
      from: expect.closeTo(n1.arrived.at(-1) + 250),
      until: 13_000,
    },
  ]);
  expect(n2.lost).toHaveLength(5);
  const from = n2.arrived.findLast((at) => at < 5001) + 250;
  expect(n2.suspicions).toEqual([
    { row, kind: 'false positive', from: expect.closeTo(from), until: expect.closeTo(from + 350) },
  ]);
});

test('a failed limit shows its false positive, even on a quiet peer late in a long and large trial', async () => {
  const { timelines, rows } = await score(
    {
      topology: { shape: 'star', senders: 14 },
      phases: [createPhase('300s', CRASH)],
      thresholds: { false_positives: '<= 0' },
    },
    { peer: 'n14', from: 50_000 },
  );
  const [{ moments, lanes, lanesLeftOut, from, until }] = timelines;
  expect(moments).toMatchObject([{ kind: 'false positive', peer: 'n14', row }]);
  expect(moments[0].until - moments[0].from).toBeCloseTo(rows[0].longest.lasted);
  expect([lanes.length, lanesLeftOut, lanes.at(-1).peer]).toEqual([12, 2, 'n14']);
  expect([from, until]).toEqual([Math.floor(moments[0].from - 3000), Math.ceil(moments[0].until + 3000)]);
});

test('a failed detection time shows the crash, and a passed one has no moment', async () => {
  const listMoments = async (limit) => {
    const thresholds = { detection_time: `p(50) < ${limit}` };
    const { timelines, rows } = await score({ phases: [createPhase('10s', CRASH)], thresholds, trials: 8 });
    return { moments: timelines.flatMap(({ moments }) => moments), slowest: rows[0].figures.slowest };
  };
  const { moments, slowest } = await listMoments('100ms');
  expect(moments).toMatchObject([{ kind: 'detection', peer: 'n1' }]);
  expect(moments[0].until - moments[0].from).toBeCloseTo(slowest);
  expect((await listMoments('1s')).moments).toEqual([]);
});

test('a false positive that lasts into a crash becomes a detection there', () => {
  const states = [{ state: 'down', from: 900, until: 2000 }] as const;
  const suspicion = { from: 100, until: 2000 };
  expect(classifySuspicion('x', suspicion, states, [{ from: 400, until: 900 }])).toEqual([
    { row: 'x', kind: 'not counted', from: 100, until: 400 },
    { row: 'x', kind: 'false positive', from: 400, until: 900 },
    { row: 'x', kind: 'detection', from: 900, until: 2000, crashedAt: 900 },
  ]);
});
