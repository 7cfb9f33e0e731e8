import { expect, test } from 'vitest';
import { checkSandboxSupport } from '../run/programs/real/sandbox-problem.ts';
import { runGuideLeases } from './testing/guide-lease.ts';
import { findRedisBinary } from './testing/redis.ts';

const canRun = !(await checkSandboxSupport()) && (await findRedisBinary());

test.skipIf(!canRun)(
  'the lease of the guide passes the whole suite on real Redis',
  { timeout: 1_200_000 },
  async () => {
    const { scenarios } = await runGuideLeases({ suite: 'cluster' });
    expect(scenarios.flatMap(({ invalid }) => invalid)).toEqual([]);
    const failed = scenarios.flatMap(({ checks }) => checks).filter(({ verdict }) => verdict === 'fail');
    expect(new Set(failed.map(({ row }) => row))).toEqual(new Set(['careless']));
  },
);
