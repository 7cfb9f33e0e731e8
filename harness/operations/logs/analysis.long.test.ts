import { expect, test } from 'vitest';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues } from '../../catalogue/systems/model/define.ts';
import { describeDefaultModel } from '../../dev/testing/default-model.ts';
import type { SettingValuesWithFailoverTime } from '../../judge/tuning/result.ts';
import { evaluateSystemSettings } from '../tune/judge/answer.ts';
import { analyzeLoggedSuspicions } from './analysis.ts';
import type { TimedPeerEvent } from './read.ts';

const sentinel = systems['redis-sentinel']!;

function suspicion(peer: string, at: number, lasted: number): TimedPeerEvent[] {
  return [
    { peer, state: 'suspect', at },
    { peer, state: 'trust', at: at + lasted },
  ];
}

function historyWith(after: number, events: readonly TimedPeerEvent[]) {
  const today = { ...getDefaultSettingValues(sentinel), 'down-after-milliseconds': after };
  return analyzeLoggedSuspicions(sentinel, today, {
    events,
    length: 1e9,
    slow: [],
    stepDowns: [],
    failovers: 0,
    inForce: {},
    hasDates: true,
    epoch: 0,
  });
}

test('a longer timeout avoids suspicions that lasted less than the difference', () => {
  const events = [
    ...suspicion('a', 100_000, 4999),
    ...suspicion('b', 100_000, 5000),
    ...suspicion('a', 500_000, 25_000),
  ];
  const { options } = historyWith(10_000, events);
  expect(options.map(({ value, avoided }) => [value, avoided])).toEqual([
    [10_000, 0],
    [15_000, 1],
    [20_000, 2],
    [30_000, 2],
    [45_000, 3],
    [60_000, 3],
  ]);
});

test('each value has the takeover times that it has without a log, also shorter ones', () => {
  const { options, shorter } = historyWith(10_000, suspicion('a', 0, 5));
  const today = { ...getDefaultSettingValues(sentinel), 'down-after-milliseconds': 10_000 };
  const answer = evaluateSystemSettings(describeDefaultModel('redis-sentinel', sentinel, today));
  const timesOf = (all: readonly SettingValuesWithFailoverTime[]) =>
    all.map(({ values, takeover }) => [values, takeover]);
  expect(shorter.map(({ values }) => values['down-after-milliseconds'])).toEqual([1000, 2000, 3000, 5000]);
  expect(timesOf([...shorter, ...options])).toEqual(timesOf(answer.options));
});

test('two lines about one new member end one suspicion, not that of another member with the same name', () => {
  const { suspicions } = historyWith(10_000, [
    { peer: 'a', instance: '1', state: 'suspect', at: 0 },
    { peer: 'a', instance: '2', state: 'suspect', at: 1 },
    { peer: 'a', instance: '3', state: 'trust', at: 3000 },
    { peer: 'a', instance: '3', state: 'trust', at: 3001 },
  ]);
  expect(suspicions.map(({ lasted }) => lasted)).toEqual([null, 2999]);
});

test('a suspicion without an end is never avoided', () => {
  const { suspicions, options } = historyWith(30_000, [{ peer: 'a', state: 'suspect', at: 5 }]);
  expect(suspicions).toEqual([{ peer: 'a', at: 5, lasted: null }]);
  expect(options.at(-1)).toMatchObject({ value: 60_000, avoided: 0 });
});

const again = (at: number): TimedPeerEvent => ({ peer: 'a', state: 'suspect', at });

test('a peer that is suspected again soon is still suspected, and much later, again', () => {
  const { suspicions } = historyWith(10_000, [again(0), again(9000), ...suspicion('a', 900_000, 50)]);
  expect(suspicions).toEqual([
    { peer: 'a', at: 0, lasted: null, cameBack: true },
    { peer: 'a', at: 900_000, lasted: 50 },
  ]);
});

test('without a line about its return, a peer can be suspected again after one timeout', () => {
  const { suspicions } = historyWith(10_000, [0, 12_000, 24_000].map(again));
  expect(suspicions.map(({ at, cameBack }) => [at, cameBack])).toEqual([
    [0, true],
    [12_000, true],
    [24_000, undefined],
  ]);
});

test('lines that are repeated while a peer is away are about one suspicion', () => {
  const { suspicions } = historyWith(10_000, [0, 5000, 10_000, 15_000, 20_000, 25_000].map(again));
  expect(suspicions).toEqual([{ peer: 'a', at: 0, lasted: null }]);
});

test('connections of one host are suspected one by one, and new ones replace them', () => {
  const closed = (instance: string, at: number): TimedPeerEvent => ({ ...again(at), instance });
  const { suspicions } = historyWith(10_000, [
    closed('1', 0),
    closed('1', 1),
    closed('2', 1),
    closed('3', 5000),
    { peer: 'a', instance: '4', state: 'trust', at: 7000 },
  ]);
  expect(suspicions).toEqual([
    { peer: 'a', at: 0, lasted: null },
    { peer: 'a', at: 1, lasted: null },
    { peer: 'a', at: 5000, lasted: 2000 },
  ]);
});

test('a peer that joins was not suspected before', () => {
  const { suspicions, late } = historyWith(10_000, [
    { peer: 'a', state: 'trust', at: 0 },
    { peer: 'a', state: 'late', silence: 700, at: 1 },
    { peer: 'b', state: 'late', silence: 900, at: 2 },
  ]);
  expect(suspicions).toEqual([]);
  expect(late).toEqual({ count: 2, longest: 900 });
});
