import { describe, expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { supplyTrialClock } from '../../candidates/clock/supply.ts';
import { CheckedDetector } from './checked-detector.ts';
import { judgeContractRules } from './judge-rules.ts';

/** A file that is no module gives the detector the limits of an external program, which are quicker to reach. */
function judge(source, onProgress = () => undefined) {
  const candidate = { label: 'mine', detector: 'mine', file: 'mine.py', params: {} };
  const detector = new CheckedDetector(candidate, supplyTrialClock(defineDetector(source)));
  return judgeContractRules(detector, 1000, onProgress);
}

const fromDeadline = (heartbeat) => ({ create: () => ({ heartbeat }) });
const select = (verdicts, key) => verdicts.filter((verdict) => verdict[key]);

describe('one cause is one broken rule', () => {
  let calls = 0;
  let last = 0;
  const sharingGap = (at) => {
    const gap = Math.abs(at - last);
    last = at;
    return at + 3000 + gap;
  };
  const timed = (at) => {
    setTimeout(() => undefined, 3000);
    return at + 3000;
  };

  test.each([
    ['no deadline at all', () => Infinity, 'returns a finite deadline after every heartbeat', 20],
    ['a timer beside the deadline', timed, 'uses no timers or real time', 0],
    ['random numbers', (at) => at + 3000 + Math.random(), 'does not use random numbers', 22],
    ['a shared gap', sharingGap, 'shares no state between instances', 2],
    ['a hidden clock', (at) => at + 3000 + calls++, 'returns the same deadlines for the same heartbeats', 21],
    [
      'no deadline after the first heartbeat',
      (at, seq) => (seq === 0 ? Infinity : at + 3000),
      'returns a finite deadline after every heartbeat',
      2,
    ],
    ['a deadline in the past', (at) => at - 1, 'trusts a peer while its heartbeats are on time', 3],
  ])('%s', (_, heartbeat, cause, unjudged) => {
    const verdicts = judge(fromDeadline(heartbeat));
    expect(select(verdicts, 'broken')).toMatchObject([{ sentence: cause }]);
    expect(select(verdicts, 'notJudged').map(({ notJudged }) => notJudged)).toEqual(
      Array(unjudged).fill(expect.stringContaining(cause)),
    );
  });

  test('two causes are two', () => {
    const verdicts = judge(fromDeadline((at, seq) => (seq === 0 ? Infinity : (at | 0) + 3000)));
    expect(select(verdicts, 'broken').map(({ sentence }) => sentence)).toEqual([
      'returns a finite deadline after every heartbeat',
      'does not depend on the time at which a recording starts',
    ]);
  });
});

describe('the long rules of a polled detector', () => {
  const polled = (getTimeout, instances = []) => ({
    level: {
      threshold: () => 1,
      create() {
        let deadline = 0;
        const calls = { heartbeats: 0, levels: 0 };
        instances.push(calls);
        return {
          heartbeat(at, seq) {
            calls.heartbeats++;
            deadline = at + getTimeout(seq);
          },
          suspicion(now) {
            calls.levels++;
            return now >= deadline ? 1 : 0;
          },
        };
      },
    },
  });

  test('stop at the limit of level calls, and say so', () => {
    const instances = [];
    const verdicts = judge(polled(() => 3000, instances));
    expect(select(verdicts, 'broken')).toEqual([]);
    const shortenings = select(verdicts, 'shortened').map(({ shortened }) => shortened);
    expect(shortenings.map(({ plannedHeartbeats }) => plannedHeartbeats)).toEqual([1_000_000, 20_000]);
    for (const shortening of shortenings) {
      const { levels } = instances.find(({ heartbeats }) => heartbeats === shortening.heartbeats);
      // A repetition of 1,000 heartbeats, at two or three levels each, is always finished.
      expect(levels).toBeGreaterThanOrEqual(10_000);
      expect(levels).toBeLessThan(13_000);
    }
  });

  test('still find a drift', () => {
    expect(select(judge(polled((seq) => 3000 + seq / 10)), 'broken')).toMatchObject([
      { sentence: 'stays accurate over very many heartbeats' },
    ]);
  });
});

test('progress lists the rules that remain as not judged', () => {
  const unjudged = [];
  judge(
    fromDeadline((at) => at + 3000),
    ({ done, total, verdicts }) => unjudged.push([total - done, select(verdicts, 'notJudged').length]),
  );
  expect(unjudged).toEqual(Array.from({ length: 25 }, (_, done) => [24 - done, 24 - done]));
});
