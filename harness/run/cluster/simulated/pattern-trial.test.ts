import { expect, test } from 'vitest';
import { resolvePatterns } from '../../../candidates/loading/patterns.ts';
import { loadPattern } from '../../../catalogue/patterns/load.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import { simulatePatternTrial } from './pattern-trial.ts';

const undisturbed = { stopped: () => false, reached: () => undefined };

test('a listener hears of every message, and whether it arrived', async () => {
  const { patterns } = await resolvePatterns(['push'], '.', { size: 3, interval: 100 });
  const cut = { fault: 'partition', from: 'n1', to: 'n2', ways: 'one', at: '2s', for: '3s' } as const;
  const { plans } = planTestTrials({
    topology: { shape: 'all-to-all', nodes: 3 },
    heartbeat: { interval: '1s' },
    phases: [{ name: 'only', for: '10s', faults: [cut] }],
  });
  const heard: { from: number; to: number; sentAt: number; at: number | undefined }[] = [];
  const message = (delivered: (typeof heard)[number]) => void heard.push(delivered);
  const plan = { ...plans[0]!, pattern: patterns[0]! };
  const { traffic } = await simulatePatternTrial(plan, await loadPattern(patterns[0]!), patterns[0]!.params, {
    ...undisturbed,
    message,
  });
  expect(heard.length).toBe(traffic['heartbeat']!.messages);
  const lost = heard.filter(({ at }) => at === undefined);
  expect(lost.map(({ from, to }) => [from, to])).toEqual([0, 0, 0].map(() => [0, 1]));
  expect(heard.every(({ at, sentAt }) => at === undefined || at > sentAt)).toBe(true);
});

test('a fault strikes single links of a large cluster, and refuses too many in a few words', async () => {
  const large = (to: string) =>
    planTestTrials({
      topology: { shape: 'all-to-all', nodes: 1000 },
      heartbeat: { interval: '1s', pattern: 'swim' },
      phases: [{ name: 'only', for: '5s', faults: [{ fault: 'loss', rate: '100%', from: 'n1', to }] }],
    });
  const { plans, problems } = large('n2');
  expect(problems).toEqual([]);
  expect(plans[0]!.faultEvents.map(({ effect }) => 'links' in effect && effect.links)).toEqual([
    [{ from: 'n1', to: 'n2' }],
  ]);
  expect(large('all').problems).toEqual([]);
  const all = planTestTrials({
    topology: { shape: 'all-to-all', nodes: 2000 },
    heartbeat: { interval: '1s', pattern: 'swim' },
    phases: [{ name: 'only', for: '5s', faults: [{ fault: 'loss', rate: '5%' }] }],
  });
  expect(all.problems[0]!.message.length).toBeLessThan(200);
});
