/** Every rule of the contract, with a detector that breaks it. */

import { expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { defineDetector } from '../../base/detector.ts';
import { supplyTrialClock } from '../../candidates/clock/supply.ts';
import falling from '../../dev/testing/broken/falling.ts';
import outage from '../../dev/testing/broken/outage.ts';
import timer from '../../dev/testing/broken/timer.ts';
import { adviceClauses } from './advice.ts';
import { BrokenClause } from './clause.ts';
import { buildDetectorUnderTest, contractOf } from './index.ts';
import { evaluateClause } from './verdicts.ts';

/** @param createTimeout returns a function that gives the timeout after a heartbeat, in intervals */
function plant(createTimeout, rest = {}, suspicion = undefined) {
  const create = (params, { interval }) => {
    const getTimeout = createTimeout(params);
    let last: number;
    let count = 0;
    return {
      heartbeat(at, seq, sentAt) {
        const gap = last === undefined ? 1 : (at - last) / interval;
        last = at;
        return at + interval * getTimeout({ at, seq, sentAt, gap, count: count++, interval });
      },
      suspicion,
    };
  };
  return { ...defineDetector({ name: 'planted', create }), ...rest };
}

const stateless = (getTimeout, rest, suspicion) => plant(() => getTimeout, rest, suspicion);

/** A detector that loses one interval of its timeout for good, at each of the first two such gaps. */
const wornBy = (isWearing) =>
  plant(() => {
    let timeout = 3.5;
    return ({ gap }) => {
      if (isWearing(gap)) timeout = Math.max(1.5, timeout - (gap > 3 ? 2 : 1));
      return timeout;
    };
  });

let calls = 0;
const sharing = stateless(() => 3 + calls++ / 1000);
const { chen } = detectors;
const reversed = { ...chen, family: { ...chen.family, margin: ({ alpha }) => -alpha } };

const PLANTED = [
  ['uses no timers', timer],
  ['does not use random', stateless(() => 3 + Math.random())],
  ['returns the same deadlines', sharing],
  ['returns a finite deadline', stateless(({ gap }) => 3 / gap)],
  [
    'returns finite deadlines with',
    plant(
      ({ size = 1 }) =>
        () =>
          3 / size,
      { grid: () => ({ size: [0] }) },
    ),
  ],
  ['trusts a peer while', stateless(() => 1)],
  ['trusts a peer after a lost', stateless(({ seq, count }) => 3 + count - seq)],
  ['moves the deadline forward', stateless(({ seq }) => (seq % 2 === 0 ? 3 : 6))],
  [
    'does not depend on the time',
    stateless(({ at, gap, interval, seq }) => (seq > 0 && at % 2 ** 31 < gap * interval ? 0 : 3)),
  ],
  ['suspects a silent peer within', stateless(({ interval }) => 3_600_000 / interval)],
  ['shares no state', sharing],
  ['starts without history', sharing],
  ['tolerates duplicate', stateless(({ gap }) => 3 / gap)],
  ['detects crashes as fast', outage],
  ['stays accurate', stateless(({ count }) => 3 + count / 1000)],
  ['trusts a peer whose clock', stateless(({ at, seq, interval }) => seq + 0.5 - at / interval)],
  ['never lowers', falling],
  [
    'reaches its threshold',
    stateless(
      () => 3,
      { threshold: () => 8 },
      () => 1,
    ),
  ],
  ['if it defines `family`: the deadline', reversed],
  ['if it defines `family`: raising', reversed],
  ['suspects a peer that stops', stateless(({ count }) => (count === 0 ? Infinity : 3))],
  ['returns to its usual timeout after an outage', wornBy((gap) => gap > 3)],
  ['returns to its usual timeout after two', wornBy((gap) => gap > 1.5)],
  ['returns to its usual timeout after a burst', wornBy((gap) => gap === 0)],
];

const listRules = (definition, options) => contractOf(definition, { manyHeartbeats: 3000, ...options });
const findRule = (rules, start) => rules.find(({ sentence }) => sentence.startsWith(start));
const healthy = stateless(() => 3.5);

test('every rule has a planted detector', () => {
  const rules = listRules(healthy);
  expect(PLANTED.map(([start]) => findRule(rules, start))).toEqual(rules);
});

test.each(PLANTED)('"%s" fails its planted detector, and passes a healthy one', (start, definition) => {
  expect(findRule(listRules(definition), start).check).toThrow(BrokenClause);
  expect(findRule(listRules(healthy), start).check).not.toThrow();
});

test.each([
  ['500ms', undefined, 0],
  ['500ms', 1000, 1],
  ['1ms', undefined, 1],
  ['4h', 1000, 0],
])('a timeout of %s with the interval %s breaks %i rules', (timeout, interval, count) => {
  const verdicts = listRules(detectors.fixed, { params: { timeout }, interval }).map(evaluateClause);
  expect(verdicts.filter(({ broken }) => broken)).toHaveLength(count);
});

test.each([
  [219, 1000, 0],
  [221, 1000, 1],
  [221, undefined, 0],
])('a timeout of %i missed heartbeats with the interval %s breaks %i rules', (misses, interval, broken) => {
  const verdicts = listRules(detectors.missed, { params: { misses }, interval }).map(evaluateClause);
  expect(verdicts.filter((verdict) => verdict.broken)).toHaveLength(broken);
});

const fromDeadline = (heartbeat) => defineDetector({ name: 'planted', create: () => ({ heartbeat }) });
const listBroken = (definition, options) =>
  listRules(definition, { interval: 1000, ...options })
    .filter((rule) => evaluateClause(rule).broken)
    .map(({ sentence }) => sentence);
const sweep = (at, period) => Math.ceil((at + 5000) / period) * period;

test.each([
  ['whole seconds', (at) => Math.floor(at / 1000) * 1000 + 6000],
  ['a sweep every 15 s', (at) => sweep(at, 15_000)],
  ['a sweep every 7.7 s', (at) => sweep(at, 7700)],
])('a detector with %s breaks no rule, unless its clock has 32 bits', (_, deadline) => {
  expect(listBroken(fromDeadline(deadline))).toEqual([]);
  for (const truncate of [(at) => at | 0, (at) => at >>> 0]) {
    const { check } = findRule(listRules(fromDeadline((at) => deadline(truncate(at)))), 'does not depend');
    expect(check).toThrow(BrokenClause);
  }
});

function checkLevelsDuringSilence(getLevel) {
  const create = () => {
    let last = 0;
    return {
      heartbeat(at) {
        last = at;
      },
      suspicion: (now) => getLevel(now - last),
    };
  };
  return findRule(listRules(defineDetector({ level: { threshold: () => 4500, create } })), 'never lowers')
    .check;
}

test.each([60_000, 2 ** 16, 3_600_000, 86_400_000])('a dead peer must not revive after %i ms', (wrap) => {
  expect(checkLevelsDuringSilence((silence) => silence % wrap)).toThrow(`after ${wrap + 1} ms`);
});

test.each([
  ['becomes infinite', (silence) => (silence > 30_000 ? Infinity : silence)],
  ['falls, but not below the threshold', (silence) => (silence > 100_000 ? 5000 : silence)],
])('a dead peer stays dead if its level %s', (_, getLevel) => {
  expect(checkLevelsDuringSilence(getLevel)).not.toThrow();
});

const smoothed = plant(() => {
  let mean = 1;
  return ({ gap }) => {
    mean += 0.01 * (Math.min(gap, 2) - mean);
    return 3 * mean;
  };
});

test.each([
  ['unlimited memory', plant(() => () => 5, { memory: () => Infinity }), [true, false, false, false]],
  ['the wall clock', fromDeadline(() => Date.now() + 5000), [false, true, false, false]],
  ['the sender’s clock', fromDeadline((_at, _seq, sentAt) => sentAt + 5000), [false, false, true, false]],
  ['a mean of all gaps', smoothed, [false, false, false, true]],
  ['the monotonic clock', fromDeadline(() => performance.now() + 5000), [false, false, false, false]],
])('the warnings for a detector that uses %s', (_, definition, expected) => {
  const subject = buildDetectorUnderTest(supplyTrialClock(definition), {}, 1000, 0);
  const verdicts = adviceClauses.map(({ sentence, check }) =>
    evaluateClause({ sentence, check: () => check(subject) }),
  );
  expect(verdicts.map(({ broken }) => broken !== undefined)).toEqual(expected);
});
