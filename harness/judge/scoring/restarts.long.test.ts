import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';

test('frequent restarts bias no rate, wherever in the period false positives begin', async () => {
  const { rows } = await scoreSimulatedScenario(
    {
      heartbeat: { interval: '1s' },
      topology: { shape: 'star', senders: 20 },
      rewarm: '2s',
      background: [{ fault: 'loss', rate: '30%' }],
      phases: [
        { name: 'a', for: '1h', faults: [{ fault: 'crash', node: 'senders', for: '2s', every: '8s' }] },
      ],
    },
    { detectors: parseDetectorInputs(['fixed:1.1s|1.9s'], '.') },
  );
  // A false positive needs one heartbeat that arrives, and then one that is lost.
  for (const { figures } of rows) expect(figures.perHour.value! / (3600 * 0.7 * 0.3)).toBeCloseTo(1, 1);
});
