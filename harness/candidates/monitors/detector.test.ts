import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { collectDeadlines, defineDetector } from '../../base/detector.ts';
import { Rng } from '../../base/stats/random.ts';
import * as monitors from '../../dev/testing/subjects/monitors.js';
import { callAtTrialTime } from '../clock/stand-ins.ts';
import { supplyTrialClock } from '../clock/supply.ts';
import { smokeTestDetector } from '../loading/create.ts';
import { findReplayability } from '../observers/candidate.ts';
import { createReplayTotals, Replay } from '../replay/replay.ts';
import { measureProbation } from '../traits/probation.ts';
import { MonitorInstance } from './instance.ts';
import { buildMonitorSource } from './supply.ts';

const load = (monitor) => supplyTrialClock(defineDetector({ monitor }));
const toColumns = (at) => ({ at, seq: at.map((_, i) => i), sentAt: at, from: 0, to: at.length });
const everySecond = (count) => Array.from({ length: count }, (_, i) => 1000 * i);

/** Returns the deadlines, which must not depend on whether the heartbeats are announced. */
function listDeadlines(monitor, at, params = {}, phase = 0) {
  const create = () => load(monitor).create(params, { interval: 1000, phase });
  const announced = [...collectDeadlines(create(), toColumns(at))];
  const detector = create();
  expect(at.map((time, seq) => detector.heartbeat(time, seq, time))).toEqual(announced);
  return announced;
}

function replay(monitor, at, { stalls = [], until = at.at(-1) + 20_000, params = {} } = {}) {
  const suspicions = [];
  const totals = createReplayTotals(undefined, (from, to) => {
    if (suspicions.at(-1)?.[1] === from) suspicions.at(-1)[1] = to;
    else suspicions.push([from, to]);
  });
  const detector = load(monitor).create(params, { interval: 1000 });
  new Replay(detector, { ...toColumns(at), until, stalls }).replay(0, at.length, totals);
  return { suspicions, falsePositives: totals.falsePositives };
}

describe('deadlines', () => {
  test('a timer that each heartbeat restarts is a fixed timeout', () => {
    expect(listDeadlines(monitors.restartedTimer, [0, 1000, 9000])).toEqual([2500, 3500, 11_500]);
  });

  test('a timer that is not cleared fires', () => {
    const deadlines = listDeadlines(monitors.restartedTimer, everySecond(5), { bug: 'no-clear' });
    expect(deadlines).toEqual([2500, 2500, 2500, 3500, 4500]);
  });

  test('a sweep keeps the phase of its link', () => {
    const at = everySecond(300);
    const expected = at.map((time) => 700 * Math.ceil((time + 2500 + 175) / 700) - 175);
    expect(listDeadlines(monitors.sweep, at, {}, 0.25)).toEqual(expected);
  });

  test('a recovery threshold keeps the peer suspected, and refresh() restarts a timer that has fired', () => {
    const deadlines = listDeadlines(monitors.recoveryThreshold, [0, 1000, 9000, 10_000], { rise: 2 });
    expect(deadlines).toEqual([0, 3500, 9000, 12_500]);
  });

  const styles = Object.entries(monitors).filter(([name]) => name !== 'createAdaptiveTimeout');
  test.each(styles)('scouts of %s agree with instances that hear the whole history', (name, monitor) => {
    const random = new Rng(1, name);
    const at = [0];
    // Spells of loss alternate with calm ones, so that what a monitor has learned keeps changing.
    while (at.length < 1500) {
      const isLost = at.length % 600 < 200 && random.float() < 0.4;
      at.push(at.at(-1) + (isLost ? 1500 + 2000 * random.float() : 900 + 200 * random.float()));
    }
    const context = { interval: 1000, phase: 0.4 };
    const definition = load(monitor);
    const onLateTrust = () => {};
    const deadlines = collectDeadlines(definition.create({}, context), { ...toColumns(at), onLateTrust });
    for (let row = 0; row < at.length; row += 23) {
      const truth = callAtTrialTime(0, 0, () => {
        const instance = new MonitorInstance(buildMonitorSource(definition, {}, context), 0);
        for (let i = 0; i <= row; i++) instance.hear(at[i], i, at[i]);
        return instance.runInSilence().deadline;
      });
      expect(deadlines[row], `heartbeat ${row}`).toBeCloseTo(truth, 3);
    }
  });

  test('a start-up grace that only a timer’s callback knows outlasts the probe, and is still followed', () => {
    const graceful = (_, { suspect }) => {
      const start = performance.now();
      let last = start;
      setInterval(() => performance.now() - last >= (last - start < 3e6 ? 9000 : 2000) && suspect(), 1000);
      return { heartbeat: (at) => (last = at) };
    };
    const horizonOf = (row) => (row % 1000 === 0 ? Number.POSITIVE_INFINITY : 0);
    const heartbeats = { ...toColumns(everySecond(5000)), horizonOf };
    const deadlines = collectDeadlines(load(graceful).create({}, { interval: 1000 }), heartbeats);
    expect([2000, 3000, 4000].map((row) => deadlines[row] - 1000 * row)).toEqual([9000, 2000, 2000]);
  });
});

describe('opinions', () => {
  const afterOutage = (count) => [0, ...everySecond(count).map((time) => time + 10_000)];

  test('trust that a timer restores counts from that timer', () => {
    expect(replay(monitors.timedProbation, afterOutage(8), { until: 18_000 })).toEqual({
      suspicions: [[2500, 14_300]],
      falsePositives: 1,
    });
  });

  test('a peer that crashes on probation is trusted once more, and then suspected', () => {
    expect(replay(monitors.timedProbation, afterOutage(4)).suspicions).toEqual([
      [2500, 14_300],
      [15_500, 33_000],
    ]);
  });

  test('a sweep fires once after a pause of the observer, so a miss counter counts one miss', () => {
    const at = [0, 900, 1900, 9000, 9900];
    const count = (stalls) => replay(monitors.missCounter, at, { stalls, until: 10_000 }).falsePositives;
    expect([count([]), count([{ from: 2100, until: 9000 }])]).toEqual([1, 0]);
  });

  test('a timeout that falls due in a pause fires before the waiting heartbeats', () => {
    const stalls = [{ from: 2100, until: 9000 }];
    expect(replay(monitors.restartedTimer, [0, 1900, 9000], { stalls, until: 9500 }).falsePositives).toBe(1);
  });
});

describe('probation', () => {
  const measure = (source, params = {}) =>
    measureProbation(supplyTrialClock(defineDetector(source)), params, 1000);

  test('counts the heartbeats that leave a peer suspected', () => {
    expect(measure({ monitor: monitors.restartedTimer })).toBe(0);
    expect(measure({ monitor: monitors.recoveryThreshold }, { rise: 12 })).toBe(11);
    expect(measure({ monitor: monitors.timedProbation }, { probation: 30_500 })).toBe(31);
  });

  test('is neither a suspicion that never ends, nor one that grows with the outage', () => {
    const catchingUp = () => {
      let expected = 0;
      return {
        heartbeat(at) {
          expected += at > expected + 2000 ? 2000 : 1000;
          return expected + 1500;
        },
      };
    };
    expect(measure({ monitor: monitors.restartedTimer }, { bug: 'no-trust' })).toBe(0);
    expect(measure({ create: catchingUp })).toBe(0);
  });
});

describe('what a replay cannot follow', () => {
  const classify = (monitor) =>
    findReplayability({ definition: defineDetector({ monitor }), params: {}, interval: 1000 });
  const restarting = (getDelay, onExpiry) => (_, events) => {
    let timer: NodeJS.Timeout;
    return {
      heartbeat() {
        clearTimeout(timer);
        timer = setTimeout(() => onExpiry(events), getDelay());
        events.trust();
      },
    };
  };
  const changesStateLate = () => {
    let missed = 0;
    setInterval(() => missed++, 1000);
    return { heartbeat: () => Promise.resolve().then(() => (missed = 0)), isSuspected: () => missed > 3 };
  };

  test.each([
    [
      'a report after an await',
      restarting(
        () => 2500,
        ({ suspect }) => Promise.resolve().then(suspect),
      ),
      /after an await/,
    ],
    ['state that changes after an await', changesStateLate, /after an await/],
    [
      'a promised timer',
      restarting(
        () => 2500,
        ({ suspect }) => sleep(1).then(suspect),
      ),
      /after an await/,
    ],
    [
      'a random delay',
      restarting(
        () => 2500 + 1000 * Math.random(),
        ({ suspect }) => suspect(),
      ),
      /at random/,
    ],
    [
      'trust in a silent peer',
      restarting(
        () => 2500,
        ({ suspect, trust }) => [suspect(), setTimeout(trust, 3000)],
      ),
      /trusts a silent peer again/,
    ],
  ])('%s is noticed', async (_, monitor, cause) => {
    expect(await classify(monitor)).toEqual({ kind: 'inexact', why: expect.stringMatching(cause) });
  });

  test('a monitor that only prints is replayed exactly', async () => {
    const onExpiry = ({ suspect }) => [console.log(''), suspect()];
    expect(await classify(restarting(() => 2500, onExpiry))).toEqual({ kind: 'exact' });
  });

  test('a monitor that lets outdated timers expire is too slow to replay', async () => {
    const piling = (_, { suspect }) => {
      let latest = 0;
      return {
        heartbeat() {
          const own = ++latest;
          setTimeout(() => own === latest && suspect(), 60_000);
        },
      };
    };
    expect(await classify(piling)).toEqual({ kind: 'slow' });
  });

  test('work after an await that changes no opinion is accepted', async () => {
    const logged = [];
    const onExpiry = async ({ suspect }) => {
      suspect();
      logged.push(await Promise.resolve('down'));
    };
    expect(await classify(restarting(() => 2500, onExpiry))).toEqual({ kind: 'harmless' });
    expect(logged).toContain('down');
  });

  test('a level that waits for its own timer is shown `monitor`', async () => {
    const create = () => {
      let level = 0;
      return { heartbeat: () => void setTimeout(() => (level = 1), 2500), suspicion: () => level };
    };
    const definition = supplyTrialClock(defineDetector({ level: { threshold: () => 1, create } }));
    await expect(Promise.try(() => smokeTestDetector(definition, {}, 1000))).rejects.toMatchObject({
      code: 'unsupported',
      fix: expect.stringContaining('monitor(params, { suspect, trust })'),
    });
  });

  test('timers that pile up are an error', () => {
    const leaking = () => ({ heartbeat: () => setTimeout(() => {}, 2e9) });
    const detector = load(leaking).create({}, { interval: 1000, skipsDeadlineSearch: true });
    expect(() => collectDeadlines(detector, toColumns(everySecond(10_001)))).toThrow('leaks timers');
  });
});
