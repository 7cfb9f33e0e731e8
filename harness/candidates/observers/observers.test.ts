import { EventEmitter } from 'node:events';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { loadDetector } from '../loading/load.ts';
import { Rehearsal } from './rehearsal.ts';
import { ObserverStore } from './store.ts';
import { hostTurns } from './virtual-observer.ts';

const FILE = fileURLToPath(new URL('../../dev/testing/subjects/observers.js', import.meta.url));
const CRASH = { fault: 'crash', node: 'n1', at: '10s', for: '20s', exact: true };

function score(params, scenario = {}) {
  return scoreSimulatedScenario({
    heartbeat: { interval: '1s' },
    topology: { shape: 'star', senders: 3 },
    trials: 1,
    duration: '40s',
    faults: [CRASH],
    thresholds: { missed: '< 1', false_positives: '< 1' },
    detectors: [{ use: FILE, with: params }],
    ...scenario,
  });
}

const listFailures = ({ checks }) =>
  checks.filter(({ verdict }) => verdict !== 'pass').map(({ metric, verdict }) => `${metric} ${verdict}`);

describe('verdicts', () => {
  test('a correct registry passes', async () => {
    expect(listFailures(await score({}))).toEqual([]);
  });

  test('a timer that the peers share fails, because a live peer hides a dead one', async () => {
    expect(listFailures(await score({ bug: 'shared-timer' }))).toContain('missed fail');
  });

  test.each([
    ['exits', /process\.exit\(0\) was called/],
    ['rejects', /no webhook/],
    ['throws-when-old', /100,000 heartbeats.*counter overflow/],
    ['leaks-timers', /leaks timers: over 10,000/],
  ])('an observer that %s fails its row', async (bug, error) => {
    const { rows, checks } = await score({ bug });
    expect(rows[0].error).toMatch(error);
    expect(new Set(checks.map(({ verdict }) => verdict))).toEqual(new Set(['fail']));
  });

  test('a rejection still fails the row after a library has put back the original process.emit', async () => {
    await score({ bug: 'exits' });
    process.emit = EventEmitter.prototype.emit;
    expect((await score({ bug: 'rejects', timeout: '2s' })).rows[0].error).toBe('no webhook');
  });

  test('a timeout that grows with age fails the limit on missed crashes', async () => {
    const { checks } = await score({ bug: 'slow-when-old' });
    expect(checks.find(({ metric }) => metric === 'missed')).toMatchObject({ verdict: 'fail', age: 100_000 });
  });

  test('a single recheck of the clock misses a crash only if timers fire early', async () => {
    const early = { simulated: { earlyTimers: true } };
    expect(listFailures(await score({ bug: 'rechecks-once' }, early))).toContain('missed fail');
    expect(listFailures(await score({}, early))).toEqual([]);
  });

  test('real I/O is refused, with the ways around it', async () => {
    await expect(score({ bug: 'reads-file' })).rejects.toMatchObject({
      code: 'unsupported',
      fix: expect.stringMatching(/`store`.*--system/),
    });
  });
});

test('a late reply before a crash does not shorten the tolerated pause of a prober', async () => {
  const faults = [
    { fault: 'pause', node: 'n1', at: '8s', every: '1s', for: '400ms', times: 3, staggered: false },
    { ...CRASH, at: '10.45s' },
  ];
  const measure = async (others) =>
    (await score({ design: 'prober' }, { faults: others, trials: 8, thresholds: {} })).rows[0].metrics
      .tolerated_pause.value;
  expect(await measure(faults)).toBeCloseTo(await measure([CRASH]), -1);
});

test('an observer that takes heartbeats can ping later', async () => {
  const pause = { fault: 'pause', node: 'n2', at: '10s', for: '3s' };
  const countFalsePositives = async (design) =>
    (await score({ design }, { faults: [pause], thresholds: {} })).rows[0].figures.falsePositives;
  expect([await countFalsePositives('registry'), await countFalsePositives('confirming')]).toEqual([1, 0]);
});

test('the timeouts of a prober that catches up on missed rounds are no leak', async () => {
  const definition = await loadDetector({ detector: 'observers', file: FILE });
  const params = definition.params.parse({ design: 'prober', patience: 10 });
  const rehearsal = await hostTurns(() => {
    const started = new Rehearsal({ definition, params, interval: 1000 }, { peers: ['n1'], seed: 0 });
    started.silence('n1');
    started.run(15_000_000);
    started.silence();
    started.run(60_000, () => started.observer.timers.size > 12_000);
    return started;
  });
  expect(rehearsal.observer.timers.size).toBeGreaterThan(12_000);
  await hostTurns(() => rehearsal.run(2_000_000));
  expect(rehearsal.failure).toBeUndefined();
  expect(rehearsal.isTrusted('n1')).toBe(true);
});

test('a store copies what is written and what is read', () => {
  const store = new ObserverStore();
  const written = { misses: [1] };
  store.set('n1', written);
  written.misses.push(2);
  store.get('n1').misses.push(3);
  for (const value of store.values()) value.misses.push(4);
  expect([...store]).toEqual([['n1', { misses: [1] }]]);
});
