import { expect, test, vi } from 'vitest';
import { flatline } from '../dev/testing/cli.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { DetectorMeter } from '../judge/bench/overhead.ts';

test('the winner is measured first, in case the time runs out', async () => {
  const costOf = vi.mocked(DetectorMeter.prototype.costOf).mockClear();
  const args =
    'run --fault loss:1% -d fixed:9s fixed:8s fixed:4s --budget 10/h --simulate 2h --reporter json';
  await flatline(args.split(' '), { cwd: createTestFolder() });
  expect(costOf.mock.calls.map(([{ candidate }]) => candidate.params.timeout)).toEqual([4000, 9000, 8000]);
});
