/** Detectors that read clocks, under a step of the wall clock. */
import { uptime } from 'node:os';
import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { parseDetectorInputs } from '../loading/resolve.ts';

function defineTimeout(name, now) {
  const create = () => {
    let last: number;
    return {
      heartbeat() {
        last = now();
      },
      suspicion: () => now() - last,
    };
  };
  return defineDetector({ name, level: { threshold: () => 5000, create } });
}

const PAIR = [defineTimeout('wall', () => Date.now()), defineTimeout('monotonic', () => performance.now())];
const STEP = { fault: 'clock-jump', node: 'observer', clock: 'wall', by: '30s', at: '10s' };

function score(faults, detectors = PAIR) {
  const scenario = { heartbeat: { interval: '1s' }, warmup: '5s', duration: '1m', faults };
  return scoreSimulatedScenario(scenario, { detectors: parseDetectorInputs(detectors, '.') });
}

test('a step forward makes only the detector on Date suspect its three peers', async () => {
  const { rows } = await score([STEP]);
  expect(rows.map(({ figures }) => figures.falsePositives)).toEqual([3, 0]);
});

test('a step back delays its detection by the step', async () => {
  const { rows } = await score([
    { ...STEP, direction: 'back' },
    { fault: 'crash', node: 'n1', at: '8s' },
  ]);
  expect(rows[0].figures.mean - rows[1].figures.mean).toBeCloseTo(30_000, -1);
});

test('a clock that flatline does not supply is reported', async () => {
  const { warnings } = await score([], [...PAIR, defineTimeout('uptime', () => 1000 * uptime())]);
  expect(warnings.filter(({ id }) => id === 'no-deadline')).toMatchObject([{ subjects: ['uptime'] }]);
});
