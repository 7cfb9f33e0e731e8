import { expect, test } from 'vitest';
import { planTestTrials } from '../../dev/testing/scenarios.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { groupLinksByFaults } from './link-groups.ts';

test('links share a group if their faults differ only in crashes and start times', () => {
  const faults = [
    { fault: 'pause', node: 'n1', at: '1s', for: '1s' },
    { fault: 'pause', node: 'n2', at: '3s', for: '1s' },
    { fault: 'partition', from: 'observer', to: 'n3', for: '1s' },
    { fault: 'crash', node: 'n4', at: '5s' },
  ];
  const { plans } = planTestTrials({
    topology: { shape: 'star', senders: 5 },
    phases: [{ name: 'all', for: '10s', faults }],
  });
  const senders = groupLinksByFaults(plans[0]).map((names) => names.map((name) => name.slice(0, 2)));
  expect(senders).toEqual([['n1', 'n2'], ['n3'], ['n4', 'n5']]);
});

test('names a lossy link that the average hides', async () => {
  // Two losses in a row come 8.6 times an hour, and three 0.43 times.
  const { warnings, rows } = await scoreSimulatedScenario({
    heartbeat: { interval: '1s' },
    topology: { shape: 'star', senders: 30 },
    duration: '3h',
    background: [{ fault: 'loss', from: 'n1', rate: '5%' }],
    detectors: ['fixed:timeout=2500ms|3500ms'],
  });
  expect(rows[0].figures.perHour.high).toBeLessThan(1);
  const messages = warnings.filter(({ id }) => id === 'links-over-budget').map(({ message }) => message);
  expect(messages).toEqual([expect.stringMatching(/n1\b.*2500ms \([^)]*\)$/)]);
});
