import { expect, test } from 'vitest';
import { checkSandboxSupport } from '../run/programs/real/sandbox-problem.ts';
import { runGuideLeases } from './testing/guide-lease.ts';
import { findRedisBinary } from './testing/redis.ts';

const canRun = !(await checkSandboxSupport()) && (await findRedisBinary());

test.skipIf(!canRun)('the lease of the guide fails on real Redis only without its own expiry', async () => {
  const { scenarios, failures } = await runGuideLeases({
    scenario: {
      warmup: '2s',
      duration: '14s',
      stretch: false,
      faults: [{ fault: 'partition', from: 'leader', to: 'store', at: '1s', for: '9s' }],
    },
  });
  const { checks, invalid } = scenarios[0]!;
  expect(invalid).toEqual([]);
  expect(checks.filter(({ verdict }) => verdict === 'fail')).toMatchObject([
    { row: 'careless', name: 'single-owner' },
  ]);
  expect(failures).toMatchObject([{ diagnosis: { rule: 'expiry-unnoticed' } }]);
});
