import { expect, test } from 'vitest';
import { getRewarmDuration } from '../../judge/scoring/trial/truth.ts';
import { parseScenario } from './parse.ts';

test('all-down scores most of the recovery, also with a slow heartbeat', async () => {
  const { body } = await parseScenario('all-down', { interval: 5000, allowance: 20_000 });
  expect(getRewarmDuration({ plan: { scenario: body } })).toBeLessThan(body.phases.at(-1).for / 2);
});
