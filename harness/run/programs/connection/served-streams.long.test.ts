import { expect, test } from 'vitest';
import { writePinger } from '../../../dev/testing/across-tiers/habits.ts';
import { defineHalfEventTests, HALF_EVENT_CASES } from '../../../dev/testing/across-tiers/half-event.ts';
import { simulateSource } from '../../../dev/testing/page-project.ts';

defineHalfEventTests('simulated', HALF_EVENT_CASES);

test('without an event stream, a suite leaves the scenario out, and naming it is an error', async () => {
  const { result } = await simulateSource(writePinger({}), '--suite connection --grep ^(idle|half-event)$');
  expect([result.scenarios.map(({ name }) => name), result.skipped ?? []]).toEqual([['idle'], []]);
  const { exitCode, stderr } = await simulateSource(writePinger({}), 'half-event');
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('needs an event stream')]);
});
