import { expect, test } from 'vitest';
import { backfillCheckFields } from './check-fields.ts';

const backfill = (check) => backfillCheckFields({ file: 'crash.yaml', checks: [check] }).checks[0];

test.each([
  ['false_positive_rate < 5/h', { metric: 'false_positive_rate' }],
  ['messages_per_node < 10/s', { metric: 'messages_sent' }],
  [
    'detection_time { detector: system:akka, phase:cut } p(99) < 1s',
    { metric: 'detection_time', tags: { detector: 'system:akka', phase: 'cut' } },
  ],
])('an old check of %s gets its metric', (condition, added) => {
  const check = { kind: 'threshold', condition, where: 'crash.yaml:3:1' };
  expect(backfill(check)).toEqual({ ...check, ...added });
});

test('an old expectation gets no metric, whatever its group is called', () => {
  const check = { kind: 'expectation', condition: 'false_positives trusted by all', where: 'crash.yaml:3:1' };
  expect(backfill(check)).toEqual(check);
});

test('an old check from outside the scenario file is shared', () => {
  const where = 'flatline.config.ts, thresholds.missed';
  expect(backfill({ kind: 'threshold', condition: 'missed <= 0', where }).shared).toBe(true);
  expect(backfill({ kind: 'expectation', where: 'failOnWarnings' }).shared).toBe(true);
});
