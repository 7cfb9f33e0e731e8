import { expect, test } from 'vitest';
import { simulateProtocolTrials } from '../../dev/validation/patterns/measure.ts';

const crash = { fault: 'crash', node: 'n1', at: '10s', for: '20s' } as const;

test('gossip: every node hears of every other, and of a restarted one again', async () => {
  const scenario = { warmup: '5s', phases: [{ name: 'all', for: '60s', faults: [crash] }] };
  const setup = { name: 'test', nodes: 8, pattern: 'gossip', trials: 1, scenario };
  for await (const { observations, faultRecords } of simulateProtocolTrials(setup, { seed: 42, share: 1 })) {
    const steady = observations.filter(({ link }) => link.to !== 'n1');
    expect(steady).toHaveLength(7 * 7);
    const restart = faultRecords[0]!.ended![1];
    for (const { link, heard } of steady) {
      const { at, seq, incarnation } = heard;
      expect(at.length).toBeGreaterThan(15);
      if (link.from !== 'n1') continue;
      const second = incarnation!.indexOf(1);
      expect(at[second]).toBeGreaterThanOrEqual(restart);
      expect(seq[second]).toBeLessThan(10);
      expect(incarnation!.slice(second).every((life) => life === 1)).toBe(true);
    }
  }
});
