import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Failover } from '../../../base/result/failovers.ts';
import { buildTestClusterSystem } from '../../../dev/testing/literal-patterns.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { ReadBackRecorder } from '../../../run/programs/read-back.ts';
import { JournalReader, JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import { groupAcknowledgedWrites } from '../../../trace/programs/write-batches.ts';
import { summarizeClientWrites } from '../../../trace/programs/writes.ts';
import { attributeLostWritesToFaults } from './write-loss.ts';

const END = 60_000;
const plan = {
  trialIndex: 3,
  repetition: 1,
  scenario: {},
  pattern: buildTestClusterSystem({ lossMitigations: { 'restart-without-data': 'Keep the data.' } }),
};

function leaderFault(kind: Failover['kind'], at: number, others: Partial<Failover> = {}): Failover {
  return { trial: 3, at, kind, fault: kind, node: 'n1', wasLeader: true, healed: 5000, ...others };
}
const replaced = { leader: { node: 'n2', after: 2000 } };

/** Returns the losses of a 60 s trial with a write every 100 ms, numbered by the time of its answer. */
function findLosses(
  failovers: Failover[],
  isMissing: (at: number, readAt: number) => boolean,
  readings = [...failovers.map(({ at }) => at - 550), END + 1],
) {
  const path = join(createTestFolder(), 'client.journal');
  const writer = new JournalWriter(path);
  const times = Array.from({ length: END / 100 }, (_, i) => 100 * (i + 1));
  for (const at of times) writer.write({ kind: RECORD_KIND.wrote, flag: 1, seq: at, at, other: at - 1 });
  const recorder = new ReadBackRecorder(writer);
  for (const readAt of readings) {
    const stored = times.filter((at) => at <= readAt && !isMissing(at, readAt));
    recorder.found(stored, readAt);
  }
  writer.close();
  const journal = new JournalReader(path);
  const faultTimes = failovers.map(({ at }) => at);
  const batches = groupAcknowledgedWrites(journal, journal, faultTimes, END);
  const product = { writes: { ...summarizeClientWrites(journal, END), batches } };
  return attributeLostWritesToFaults({ plan, product } as never, failovers);
}

test('a trial that lost nothing has no losses', () => {
  expect(findLosses([leaderFault('killed', 10_050, replaced)], () => false)).toEqual([]);
});

test('the second of three crashes loses all data, because the leader restarts before a failover', () => {
  const wipe = leaderFault('killed', 30_050);
  const faults = [leaderFault('killed', 10_050, replaced), wipe, leaderFault('killed', 50_050, replaced)];
  const loss = {
    lost: 300,
    storedBefore: 300,
    lostBefore: 300,
    from: -29_950,
    until: -50,
    cause: 'restart-without-data',
    mitigation: 'Keep the data.',
  };
  expect(findLosses(faults, (at, readAt) => at < wipe.at && readAt > wipe.at)).toEqual([
    { trialNumber: 2, acknowledged: 600, lost: 300, fault: { failover: wipe, loss } },
  ]);
});

test('writes that a partition lost are not lost again by a later restart', () => {
  const faults = [leaderFault('isolated', 10_050, replaced), leaderFault('killed', 30_050)];
  const losses = findLosses(
    faults,
    (at, readAt) => (at > 10_050 && at <= 25_000) || (at < 30_050 && readAt > 30_050),
  );
  expect(losses.map(({ fault }) => fault!.loss)).toMatchObject([
    { lost: 150, storedBefore: 100, lostBefore: 0, from: 50, until: 14_950, cause: 'split-brain' },
    { lost: 150, storedBefore: 150, lostBefore: 150, cause: 'restart-without-data' },
  ]);
  expect(losses[0]!.fault!.loss).not.toHaveProperty('mitigation');
});

test('the last writes before a crash belong to it, even if only the end of the trial was read back', () => {
  const faults = [leaderFault('killed', 10_050, replaced), leaderFault('silent', 30_050, replaced)];
  const [loss, ...others] = findLosses(faults, (at) => at > 9800 && at < 10_050, [END + 1]);
  expect(others).toEqual([]);
  expect(loss!.fault).toMatchObject({
    failover: { at: 10_050 },
    loss: { lost: 2, storedBefore: 100, lostBefore: 2, cause: 'replication-lag' },
  });
});

test.each<[string, Failover, from: number, until: number]>([
  ['old writes are lost in spite of a failover', leaderFault('killed', 10_050, replaced), 0, 10_050],
  ['a follower crashed', { trial: 3, at: 10_050, kind: 'killed', fault: 'crash', healed: 5000 }, 0, 10_050],
  ['no node replaced the partitioned leader', leaderFault('isolated', 10_050), 10_050, 15_000],
  ['the new leader lost the writes', leaderFault('isolated', 10_050, replaced), 13_000, 15_000],
  ['writes were lost long after the crash', leaderFault('killed', 10_050, replaced), 20_000, 21_000],
  ['the leader was only paused', leaderFault('paused', 10_050, replaced), 9800, 10_050],
])('the cause is unknown if %s', (_, fault, from, until) => {
  const [loss] = findLosses([fault], (at, readAt) => at > from && at < until && readAt > fault.at);
  expect(loss!.fault!.failover).toBe(fault);
  expect(loss!.fault!.loss).not.toHaveProperty('cause');
});

test('no fault is blamed if two struck between the read-backs', () => {
  const faults = [leaderFault('killed', 10_050), leaderFault('killed', 30_050)];
  const losses = findLosses(faults, (at, readAt) => at < 30_050 && readAt > 30_050, [9500, END + 1]);
  expect(losses.at(-1)).toEqual({ trialNumber: 2, acknowledged: 600, lost: 100 });
});

test('a trace of an earlier version still names the trial', () => {
  const product = { writes: { confirmed: 900, lost: 83, failed: [] } };
  expect(attributeLostWritesToFaults({ plan, product } as never, [leaderFault('killed', 4000)])).toEqual([
    { trialNumber: 2, acknowledged: 900, lost: 83 },
  ]);
});
