import { describe, expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { defineWrappedContractTests } from '../../dev/testing/across-tiers/wrapped-contracts.ts';
import falling from '../../dev/testing/broken/falling.ts';
import outage from '../../dev/testing/broken/outage.ts';
import shared from '../../dev/testing/broken/shared.ts';
import slower from '../../dev/testing/broken/slower.ts';
import timer from '../../dev/testing/broken/timer.ts';
import { contractOf } from './index.ts';

describe.each(Object.values(detectors))('$name', (definition) => {
  for (const { sentence, check } of contractOf(definition)) test(sentence, check);
});

describe('with wrappers and settings of real systems', () => defineWrappedContractTests('long'));

/**
 * Checks a detector against the contract. Returns the error message of each violated rule, keyed by the
 * rule's sentence.
 */
function brokenClauses(definition: (typeof detectors)[string]): Record<string, string> {
  return Object.fromEntries(
    contractOf(definition, { manyHeartbeats: 20_000 }).flatMap(({ sentence, check }) => {
      try {
        check();
        return [];
      } catch (error) {
        return [[sentence, (error as Error).message]];
      }
    }),
  );
}

describe('explains what is wrong with', () => {
  test('a detector that sets a timer, with the place of the call', () => {
    const broken = brokenClauses(timer);
    expect(broken['uses no timers or real time']).toMatch(/calls setTimeout\(\) at .*broken\/timer\.ts:\d+/);
  });

  test('a detector that shares state between instances', () => {
    expect(Object.keys(brokenClauses(shared))).toEqual(
      expect.arrayContaining([
        'shares no state between instances',
        'starts without history when a peer restarts',
      ]),
    );
  });

  test('a suspicion level that falls during silence', () => {
    expect(brokenClauses(falling)).toEqual({
      'never lowers its suspicion level during silence': expect.stringMatching(
        /the level is 5 at 10001 ms and 4\.\d+ at/,
      ),
    });
  });

  test('a detector that takes longer with every heartbeat', () => {
    // The check reports a slowdown only after half a second of CPU time, which 20,000 heartbeats may not take.
    const { check } = contractOf(slower).find(
      ({ sentence }) => sentence === 'stays accurate over very many heartbeats',
    )!;
    expect(check).toThrow(/time per heartbeat keeps growing/);
  });

  test('a detector that learns the gap of an outage', () => {
    expect(brokenClauses(outage)).toEqual({
      'detects crashes as fast as before once it has forgotten an outage': expect.stringMatching(
        /after an outage of 600 intervals and 100 on-time heartbeats/,
      ),
    });
  });
});

test('restores clocks and randomness after a check', () => {
  const before = [Date, Date.now, performance.now, Math.random, setTimeout];
  brokenClauses(timer);
  expect([Date, Date.now, performance.now, Math.random, setTimeout]).toEqual(before);
});
