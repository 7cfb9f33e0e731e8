import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import { attemptAt, buildConnectionTrial } from '../../../dev/testing/connection-trials.ts';
import { buildTestFaultEvent } from '../../../dev/testing/literal-trials.ts';
import { listHiddenCloses } from './hidden-closes.ts';

function dropAt(at: number, node = 'client'): TrialEvent {
  return { kind: 'down', node, peer: node === 'server' ? 'client' : 'server', report: 0, reason: '', at };
}

/** The page is hidden from 10 s to 100 s. The timeout is 1 s. */
function isOnPurpose(events: readonly TrialEvent[]): boolean {
  const faults = [
    buildTestFaultEvent({ kind: 'page', node: 'client', condition: 'hidden' }, 10_000, 100_000),
  ];
  const system = { setup: { environment: 'browser' } } as const;
  return listHiddenCloses(buildConnectionTrial({ end: 200_000, events, faults, system })).length > 0;
}

test.each([
  ['before it is hidden', [dropAt(9999), attemptAt(100_000, 2)], false],
  ['as it is hidden, and reconnects at once', [dropAt(10_500), attemptAt(10_600, 2)], true],
  ['just too late for a reaction, and reconnects at once', [dropAt(10_501), attemptAt(10_600, 2)], false],
  ['as it is shown', [dropAt(100_000), attemptAt(100_000, 2)], true],
  ['long after it is shown', [dropAt(100_501), attemptAt(100_600, 2)], false],
  ['while hidden, and waits until it is shown', [dropAt(50_000), attemptAt(100_000, 2)], true],
  ['while hidden, and tries again before it is shown', [dropAt(50_000), attemptAt(99_999, 2)], false],
  ['while hidden, and never tries again', [dropAt(50_000)], false],
  ['after the server', [dropAt(49_999, 'server'), dropAt(50_000), attemptAt(100_000, 2)], false],
  ['before the server', [dropAt(50_000), dropAt(50_001, 'server'), attemptAt(100_000, 2)], true],
])('a page that closes %s', (_, events, expected) => {
  expect(isOnPurpose(events)).toBe(expected);
});
