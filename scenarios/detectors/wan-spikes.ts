import { defineScenario } from '../../harness/index.ts';

// Scenarios can also be written in TypeScript, to compute their values.
// Each period is as long as its phase, so a fault repeats only if a slow heartbeat lengthens that phase.
const spikes = [600, 900, 1200].map(
  (peak, i) => ({ fault: 'spike', peak: `${peak}ms`, at: `${1 + 4 * i}s`, for: '2s', every: '13s' }) as const,
);

export default defineScenario({
  description:
    'The delay spikes and decays within 2 s, as when a queue fills and drains. Then the link slows down steadily.',
  stretch: true,
  scale: { above: '250ms' },
  lengthen: true,
  warmup: '4s',
  phases: [
    { name: 'spikes', for: '13s', faults: spikes },
    { name: 'ramp', for: '8s', faults: [{ fault: 'ramp', end: '400ms', at: '0s', for: '6s', every: '8s' }] },
    { name: 'crashes', for: '4s', faults: [{ fault: 'crash', node: 'senders' }] },
  ],
});
