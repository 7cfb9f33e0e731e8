import { expect, test } from 'vitest';
import { renderSectionsPage } from '../../../../reports/html/blocks.ts';
import { renderMarkdownReport } from '../../../../reports/markdown.ts';
import { type OutageFixtureOptions, writeOutageFixture } from '../../../dev/testing/outage-recording.ts';
import { readOutageMeasurement } from '../judge/read.ts';
import { computeOutageResult } from '../judge/result.ts';
import { openVerifiedWritesJournal } from '../trace/writes-journal.ts';
import { renderOutageExplanation } from './explanation.ts';
import { buildOutageReport } from './report.ts';

/** The second of two tries strikes at this time. A write is acknowledged every 100 ms. */
const FAULT = 40_000;
const system = {
  name: 'store',
  title: 'Some Store',
  lossMitigations: { 'split-brain': 'Require a replica.', 'restart-without-data': 'Keep a log.' },
};
const isDown = (at: number): boolean => at > FAULT && at < FAULT + 2000;
const isWiped = (at: number, readAt: number): boolean => at <= FAULT && readAt > FAULT;
const isSplit = (at: number): boolean => at > FAULT && at <= FAULT + 10_000;

/** @param log the times at which a log names a new leader; undefined if no log is followed */
function measure(options: OutageFixtureOptions, log?: readonly number[], limits = {}) {
  const folder = writeOutageFixture({ tries: [{}, {}], readings: [35_000, 55_000], ...options });
  const { recording } = readOutageMeasurement(folder)!;
  const measurement = {
    ...recording,
    ...limits,
    system,
    server: 'Store 1.2',
    commands: { break: ['./break.sh'], ...(log && { log: ['tail -f log'] }) },
    milestones: (log ?? []).map((at) => ({ what: 'took over' as const, at, log: 0, line: '' })),
  };
  return computeOutageResult(measurement, openVerifiedWritesJournal(folder, recording));
}

test('a restart without data: the headline names the trial, and the downtime follows below', () => {
  const result = measure({ isDown, isMissing: isWiped }, []);
  expect(result.losses).toEqual([
    {
      setting: 0,
      trialNumber: 2,
      lost: 400,
      storedBefore: 399,
      lostBefore: 399,
      from: -39_900,
      until: 0,
      cause: 'restart-without-data',
      mitigation: 'Keep a log.',
    },
  ]);
  const report = buildOutageReport(result);
  expect(report.title).toBe(
    '400 of 531 acknowledged writes were lost in trial 2. The fault erased every earlier write.',
  );
  const markdown = renderMarkdownReport(report);
  expect(markdown).toContain('Cause: The leader restarted empty before any other node took over.');
  expect(markdown).toContain('Mitigation: Keep a log.');
  expect(markdown).toContain('Write downtime: 2.00 s');
});

test.each<[string | undefined, string, OutageFixtureOptions, (readonly number[])?]>([
  ['split-brain', 'writes are lost around a failover', { isMissing: isSplit }, [FAULT + 2000]],
  [
    'split-brain',
    'a brief handover loses writes, and none fails',
    { isMissing: (at) => at > FAULT && at <= FAULT + 500 },
    [FAULT + 1000],
  ],
  [
    'replication-lag',
    'the last writes before an outage are lost',
    { isDown, isMissing: (at) => at > FAULT - 300 && at <= FAULT },
    [FAULT + 1500],
  ],
  [undefined, 'no log is followed', { isDown, isMissing: isWiped }],
  [undefined, 'the log shows no failover', { isMissing: isSplit }, []],
  [undefined, 'all data disappears while no write fails', { isMissing: isWiped }, []],
  [undefined, 'old writes are lost in a failover', { isDown, isMissing: isWiped }, [FAULT + 1500]],
])('the cause is %s if %s', (cause, _, options, log) => {
  expect(measure(options, log).losses!.map((loss) => loss.cause)).toEqual([cause]);
});

test.each([
  [true, 'continues to the last read-back', (at: number) => at > FAULT],
  [false, 'ends before the last read-back', isSplit],
  [false, 'covers only earlier writes', isWiped],
])('a warning that the loss can be larger is %s if the loss %s', (isExpected, _, isMissing) => {
  const markdown = renderMarkdownReport(buildOutageReport(measure({ isMissing })));
  expect(markdown.includes('Writes were still being lost at the end of trial 2')).toBe(isExpected);
});

test.each([
  ['pass', 1000, 'has ended', isSplit],
  ['inconclusive', 1000, 'continues', (at: number) => at > FAULT],
  ['fail', 10, 'continues', (at: number) => at > FAULT],
])('the verdict is %s for --max-lost %i if the loss %s', (verdict, maxLost, _, isMissing) => {
  expect(measure({ isMissing }, undefined, { maxLost }).checks).toMatchObject([{ verdict }]);
});

test('explain gives the cause and the mitigation of a loss', () => {
  const options = { isDown, isMissing: isWiped };
  const { recording } = readOutageMeasurement(writeOutageFixture({ tries: [{}, {}], ...options }))!;
  expect(renderOutageExplanation(recording, measure(options, []))).toContain(
    'later.\n  Cause: The leader restarted empty before any other node took over.\n  Mitigation: Keep a log.',
  );
});

test('an interrupted trial is named as the reason for unchecked writes, instead of --read', () => {
  const result = measure({ isDown, tries: [{}, { isInterrupted: true }], readings: [35_000] });
  const markdown = renderMarkdownReport(buildOutageReport(result));
  expect(markdown).toContain('Lost writes were not checked in the interrupted trial.');
  expect(markdown).not.toContain('--read');
});

test('a measurement that lost nothing counts the writes that were read back, and names the product', async () => {
  const report = buildOutageReport(measure({ isDown }));
  expect(renderMarkdownReport(report)).toContain('None of the 531 acknowledged writes read back was lost.');
  expect((await renderSectionsPage({ ...report, sections: [] })).text).toContain(
    '<span>Some Store (Store 1.2)</span></header>',
  );
});

test('without a read-back, the report does not claim that nothing was lost', () => {
  expect(renderMarkdownReport(buildOutageReport(measure({ isDown, readings: [] })))).not.toContain('None of');
});
