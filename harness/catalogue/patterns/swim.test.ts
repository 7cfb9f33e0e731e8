import { describe, expect, test } from 'vitest';
import { listChangesToState } from '../../dev/pattern-trials.ts';
import { simulateProtocolTrials } from '../../dev/validation/patterns/measure.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { computeSuspicionTimeout } from './swim.ts';

type Faults = NonNullable<ScenarioInput['faults']>;

async function run(nodes: number, pattern: string, length: string, faults: Faults): Promise<RecordedTrial> {
  const scenario = { warmup: '5s', phases: [{ name: 'all', for: length, faults }] };
  const setup = { name: 'test', nodes, pattern, trials: 1, scenario };
  for await (const trial of simulateProtocolTrials(setup, { seed: 42, share: 1 })) return trial;
  throw new Error('no trial');
}

/** Returns each observer's opinion of the node `of` at the end of the trial. */
const finalOpinions = ({ observations }: RecordedTrial, of: string): unknown[] =>
  observations.filter(({ link }) => link.from === of).map(({ opinions }) => opinions[0]!.at(-1)!.state);

describe('computeSuspicionTimeout', () => {
  const settings = { suspicion: 4, longest: 6, suspicionByHealth: true };

  test.each([
    { nodes: 100, confirmations: 0, expected: 48 },
    { nodes: 100, confirmations: 1, expected: 22.762 },
    { nodes: 100, confirmations: 2, expected: 8 },
    { nodes: 1000, confirmations: 0, expected: 72 },
    { nodes: 10, confirmations: 0, expected: 24 },
    { nodes: 3, confirmations: 0, expected: 4 },
  ])(
    'is that of memberlist: $nodes nodes, $confirmations confirmations',
    ({ nodes, confirmations, expected }) => {
      expect(computeSuspicionTimeout(settings, nodes, confirmations)).toBeCloseTo(expected, 2);
    },
  );

  test('is that of the paper with three confirmations', () => {
    const shorter = { ...settings, suspicion: 5 };
    const timeouts = [0, 1, 2, 3].map((confirmations) => computeSuspicionTimeout(shorter, 10, confirmations));
    expect(timeouts.map((timeout) => Number(timeout.toFixed(3)))).toEqual([30, 17.5, 10.188, 5]);
  });
});

describe('swim', () => {
  test('every node declares a crashed one dead, and no other', async () => {
    const trial = await run(20, 'swim', '40s', [{ fault: 'crash', node: 'n1', at: '0s' }]);
    const deaths = listChangesToState('dead', trial);
    expect(new Set(deaths.map(({ observer }) => observer)).size).toBe(19);
    expect(new Set(deaths.map(({ peer }) => peer))).toEqual(new Set(['n1']));
    expect(deaths[0]!.after).toBeGreaterThan(5000);
  });

  test('declares a death at once without suspicions', async () => {
    const trial = await run(20, 'swim:suspicion=0', '20s', [{ fault: 'crash', node: 'n1', at: '0s' }]);
    const [suspicion] = listChangesToState('suspect', trial);
    expect(listChangesToState('dead', trial)[0]).toEqual({ ...suspicion!, state: 'dead' });
  });

  test('trusts a node again that was declared dead and has restarted', async () => {
    const trial = await run(10, 'swim', '80s', [{ fault: 'crash', node: 'n1', at: '0s', for: '40s' }]);
    expect(listChangesToState('dead', trial).filter(({ peer }) => peer === 'n1')).toHaveLength(9);
    expect(new Set(finalOpinions(trial, 'n1'))).toEqual(new Set(['trust']));
  });

  test.each(['swim:suspicion=8', 'swim:suspicion=8,buddy=false'])(
    '%s: a node that was cut off for a while refutes its suspicion',
    async (pattern) => {
      const cut = { fault: 'partition', from: 'n1', to: 'all', at: '0s', for: '2s' } as const;
      const trial = await run(10, pattern, '40s', [cut]);
      expect(listChangesToState('suspect', trial).some(({ peer }) => peer === 'n1')).toBe(true);
      expect(listChangesToState('dead', trial)).toEqual([]);
      expect(new Set(finalOpinions(trial, 'n1'))).toEqual(new Set(['trust']));
    },
  );

  test('two nodes notice each other’s crash, without any helper', async () => {
    const trial = await run(2, 'swim', '20s', [{ fault: 'crash', node: 'n1', at: '0s' }]);
    expect(listChangesToState('dead', trial)).toMatchObject([{ observer: 'n2', peer: 'n1' }]);
  });
});
