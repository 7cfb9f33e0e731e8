import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Clock } from '../../../base/model/cluster.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { JournalReader, RECORD_KIND } from '../../../trace/journal.ts';
import { HARNESS_JOURNAL_FILE } from '../../../trace/live-trial.ts';
import { HostStallMeter } from './stall-meter.ts';

test('late samples are recorded as lags, also if the trial ends during one', () => {
  let now = 0;
  let fire = (): void => undefined;
  const clock: Clock = {
    now: () => now,
    at: (_, call) => {
      fire = call;
      return () => undefined;
    },
  };
  const folder = createTestFolder();
  const meter = new HostStallMeter(folder, clock, () => []);
  for (now of [101, 901, 1001]) fire();
  now = 1401;
  meter.stop();

  const journal = new JournalReader(join(folder, HARNESS_JOURNAL_FILE));
  const lags = Array.from(journal.indexesOf(RECORD_KIND.lag), (i) => [journal.at(i), journal.other(i)]);
  expect(lags).toEqual([
    [901, 700],
    [1401, 300],
  ]);
});
