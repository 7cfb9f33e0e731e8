import { expect, test } from 'vitest';
import { createProgramFolder } from '../../dev/testing/across-tiers/detector-program.ts';
import {
  flatline,
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  SINGLE_JOB_FLAGS,
} from '../../dev/testing/cli.ts';

test('--fit tunes a program without a grid, although it exits on a small or fractional value', async () => {
  const cwd = createProgramFolder(
    { params: { misses: { default: 20, effect: 'Allowed losses.' } } },
    'Number.isInteger(peer.params.misses) && peer.params.misses > 1 ? { deadline: request.at + 1000 * peer.params.misses } : process.exit(1)',
    {
      'paused.yaml': `heartbeat: { interval: 1s }
topology: { shape: star, senders: 1 }
warmup: 2s
duration: 1m
faults: [{ fault: pause, node: senders, at: 5s, for: 5.5s }, { fault: crash, node: senders, at: 30s }]`,
    },
  );
  const args =
    'run paused.yaml --simulate --trials 8 --fit --steady-state --budget 40/h --out out -d ./mine'.split(' ');
  await flatline([...args, ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  // The pause makes a gap of 5.5 to 6.5 s.
  expect(readLatestResult(cwd).scenarios[0].fit.settings).toMatchObject([{ argument: './mine:misses=7' }]);
});
