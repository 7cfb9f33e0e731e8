import { describe, expect, test } from 'vitest';
import { detectors } from '../../../../detectors/index.ts';
import { detectorWrappers } from '../../../../detectors/wrappers/index.ts';
import { dropFamilyIfWrapped } from '../../../base/detector.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { getDefaultSettingValues } from '../../../catalogue/systems/model/define.ts';
import falling from '../../../dev/testing/broken/falling.ts';
import outage from '../../../dev/testing/broken/outage.ts';
import shared from '../../../dev/testing/broken/shared.ts';
import slower from '../../../dev/testing/broken/slower.ts';
import timer from '../../../dev/testing/broken/timer.ts';
import { loadDetector } from '../load.ts';
import { resolveCandidatesByName } from '../resolve.ts';
import { buildContractChecks, contractOf } from './index.ts';

describe.each(Object.values(detectors))('$name', (definition) => {
  for (const { sentence, check } of contractOf(definition)) test(sentence, check);
});

describe('with wrappers and settings of real systems', () => {
  const specs = [
    ...['check=1s', 'minTimeout=5s', 'maxTimeout=20s', 'health=8', 'pauseGuard=1s', 'cutoff=5s'].map(
      (wrapper) => `phi:${wrapper}`,
    ),
    ...['keep', 'skip-if-suspected', 'drop-above:5s', 'clamp:5s'].flatMap((policy) =>
      ['phi', 'chen', 'two-window', 'kappa', 'akka'].map((name) => `${name}:samples=${policy}`),
    ),
    ...Object.entries(systems)
      // Skip the systems that by design never forget a missed heartbeat.
      .filter(([, system]) => system.model(getDefaultSettingValues(system)).with['reset'] !== 'never')
      // By default, Dask checks its workers only every 600 heartbeats, so its timeout is shortened here.
      .map(([name]) => `system:${name}${name === 'dask' ? ':distributed.scheduler.worker-ttl=30s' : ''}`),
  ];
  test.each(specs)('%s keeps the contract', async (spec) => {
    const [candidate] = await resolveCandidatesByName([spec], 1000, 'test');
    const definition = dropFamilyIfWrapped(
      await loadDetector(candidate!),
      candidate!.params,
      detectorWrappers,
    );
    for (const { check } of buildContractChecks(definition, candidate!.params, undefined, 20_000)) check();
  });
});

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
