import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkName } from '../../../base/model/cluster.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { collectSentHeartbeats } from '../../../trace/sent.ts';
import { simulateTrial } from './simulate.ts';

test('a stopped trial keeps its recording and is marked as interrupted', async () => {
  let calls = 0;
  const watching = { stopped: () => ++calls > 3, reached: () => undefined };
  const faults = [{ fault: 'pause', node: 'n1', every: '1s', for: '200ms' }] as const;
  const given = planFirstTestTrial({ phases: [{ name: 'a', for: '10s', faults: [...faults] }] });
  const {
    end: { end, how },
    observations,
  } = await simulateTrial(given, watching);
  expect(how).toBe('interrupted');
  expect(end).toBeLessThan(given.end);
  expect(observations.every(({ heard }) => heard.at.length > 0 && heard.at.at(-1)! <= end)).toBe(true);
  expect(observations.length).toBe(3);
});

test('records every heartbeat sent, even if nobody could hear it', async () => {
  const trial = await simulateTestTrial(
    planFirstTestTrial({
      topology: { shape: 'all-to-all', nodes: 3 },
      phases: [
        {
          name: 'a',
          for: '10s',
          faults: [
            { fault: 'crash', node: 'n1', at: '2s', for: '3s' },
            { fault: 'loss', rate: '20%' },
            { fault: 'partition', kind: 'hold', from: 'n2', to: 'n3', at: '9s' },
          ],
        },
      ],
    }),
  );
  const { observations, nodes } = trial;
  for (const link of trial.plan.links) {
    const { at, seq, incarnation } = collectSentHeartbeats(trial, link);
    const lives = nodes.find(({ id }) => id === link.from)!.lives;
    for (const life of lives) {
      const slots = [...seq].filter((_, i) => incarnation[i] === life.incarnation);
      expect(slots).toEqual(slots.map((_, slot) => slot));
    }
    expect([...at]).toEqual([...at].sort((a, b) => a - b));
    const heard = observations.filter((observation) => linkName(observation.link) === linkName(link));
    expect(heard.length).toBe(link.to === 'n1' ? 2 : 1);
  }
});

test('takes a scenario after --simulate', async () => {
  const cwd = createTestFolder();
  const { exitCode, stdout } = await flatline(['run', '--simulate', 'crash', '--list'], { cwd });
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('crash')]);
});

test('rejects an invalid --simulate time before anything starts', async () => {
  const cwd = createTestFolder();
  const { exitCode, stderr } = await flatline(['run', 'crash', '--simulate', '10x'], { cwd });
  expect([exitCode, existsSync(join(cwd, '.flatline'))]).toEqual([64, false]);
  expect(stderr).toContain('--simulate');
});
