import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ProtocolConfiguration } from '../base/model/candidate.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { buildTestProtocol } from '../dev/testing/literal-patterns.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { planFirstTestTrial } from '../dev/testing/scenarios.ts';
import { JOURNAL_OPINION_STATES, JournalWriter, RECORD_KIND } from './journal.ts';
import { appendFaultChange, readLiveTrial, writeTrialEnd, writeTrialPlan } from './live-trial.ts';

const [TRUST, SUSPECT, DEAD] = JOURNAL_OPINION_STATES.keys();
const planned = (use: Partial<ProtocolConfiguration>): TrialPlan => ({
  ...planFirstTestTrial({
    topology: { shape: 'all-to-all', nodes: 3 },
    phases: [{ name: 'only', for: '10s', faults: [{ fault: 'crash', node: 'n3', at: '2s', for: '3s' }] }],
  }),
  pattern: buildTestProtocol('mine', use),
});

/**
 * Builds a trial of 11 s in which three nodes monitor one another. n3 crashes after 3 s and restarts after 6
 * s.
 */
function recorded(trial: TrialPlan, write: (journals: Record<string, JournalWriter>) => void) {
  const folder = createTestFolder();
  writeTrialPlan(folder, trial);
  appendFaultChange(folder, { faultEvent: 0, change: 'began', before: 3000, after: 3000 });
  appendFaultChange(folder, { faultEvent: 0, change: 'ended', before: 5900, after: 6000 });
  writeTrialEnd(folder, { end: 11_000, how: 'complete', detectorFailures: [] });
  const start = (life: string, self: number, at: number): [string, JournalWriter] => {
    const journal = new JournalWriter(join(folder, `${life}.journal`));
    journal.write({ kind: RECORD_KIND.began, at });
    for (const peer of [0, 1, 2]) if (peer !== self) journal.write({ kind: RECORD_KIND.watches, peer, at });
    return [life, journal];
  };
  const journals = Object.fromEntries([
    start('n1.0', 0, 0.2),
    start('n2.0', 1, 0.3),
    start('n3.0', 2, 0.1),
    start('n3.1', 2, 6000),
  ]);
  write(journals);
  for (const journal of Object.values(journals)) journal.close();
  return readLiveTrial(folder);
}

test('a pattern that decides has its opinions in observations, and quiet pairs are only counted', () => {
  const trial = recorded(planned({ counts: 'dead' }), (journals) => {
    journals['n1.0']!.write({ kind: RECORD_KIND.thinks, peer: 2, flag: SUSPECT!, at: 4000 });
    journals['n1.0']!.write({ kind: RECORD_KIND.thinks, peer: 2, flag: DEAD!, at: 5000 });
    journals['n1.0']!.write({ kind: RECORD_KIND.thinks, peer: 2, flag: TRUST!, at: 6500 });
    // Nodes keep running for a moment after the trial ends.
    journals['n1.0']!.write({ kind: RECORD_KIND.thinks, peer: 2, flag: DEAD!, at: 11_001 });
  });
  const opinions = trial.observations.map(({ link: { from, to }, life, opinions: [changes] }) => [
    `${to} of ${from}`,
    life,
    changes!.map(({ state, at }) => `${state} ${at}`).join(', '),
  ]);
  expect(opinions).toEqual([
    ['n1 of n3', 0, 'trust 0.2, suspect 4000, dead 5000, trust 6500'],
    ['n2 of n3', 0, 'trust 0.3'],
    ['n3 of n1', 0, 'trust 0.1'],
    ['n3 of n1', 1, 'trust 6000'],
    ['n3 of n2', 0, 'trust 0.1'],
    ['n3 of n2', 1, 'trust 6000'],
  ]);
  // Nodes n1 and n2 trust each other all the time.
  expect(trial.quietPairs).toBe(2);
});

test('without opinions, observations have what nodes heard, and when observers did not run', () => {
  const trial = recorded(planned({}), (journals) => {
    journals['n1.0']!.write({ kind: RECORD_KIND.heard, peer: 2, seq: 1, at: 1001, other: 1000 });
    journals['n1.0']!.write({ kind: RECORD_KIND.froze, at: 6900, other: 6500 });
    journals['n1.0']!.write({
      kind: RECORD_KIND.heard,
      peer: 2,
      seq: 0,
      incarnation: 1,
      at: 7001,
      other: 7000,
    });
  });
  expect(trial.quietPairs).toBe(0);
  expect(trial.observations).toHaveLength(1);
  const [{ heard, stalls }] = trial.observations as [(typeof trial.observations)[number]];
  expect(heard).toEqual({
    at: Float64Array.of(1001, 7001),
    seq: Uint32Array.of(1, 0),
    sentAt: Float64Array.of(1000, 7000),
    incarnation: Uint32Array.of(0, 1),
  });
  expect(stalls).toEqual([{ from: 6500, until: 6900 }]);
});

test('counts messages and bytes by kind, whatever their names', () => {
  const long = 'a-message-with-a-long-näme';
  const trial = recorded(planned({}), (journals) => {
    journals['n1.0']!.name(0, 'ping', 100);
    journals['n1.0']!.write({ kind: RECORD_KIND.sent, flag: 0, peer: 1, size: 64, at: 100 });
    journals['n2.0']!.name(0, long, 100);
    journals['n2.0']!.name(1, 'ping', 100);
    journals['n2.0']!.write({ kind: RECORD_KIND.sent, flag: 1, peer: 2, size: 70, at: 200 });
    journals['n2.0']!.write({ kind: RECORD_KIND.sent, flag: 0, peer: 0, size: 80, at: 300 });
    journals['n2.0']!.write({ kind: RECORD_KIND.sent, flag: 0, peer: 0, size: 80, at: 11_001 });
  });
  expect(trial.traffic).toEqual({
    ping: { messages: 2, bytes: 134, wireBytes: 134 + 2 * 432 },
    [long]: { messages: 1, bytes: 80, wireBytes: 80 + 432 },
  });
});
