import { expect, test } from 'vitest';
import { listOpinionChanges, simulatePatternTrials } from '../../dev/pattern-trials.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

const crash: FaultInput = { fault: 'crash', node: 'n1', at: '0s' };

function run(pattern: string, interval: string, faults: FaultInput[], trials = 1): Promise<RecordedTrial[]> {
  return simulatePatternTrials(
    pattern,
    {
      description: 'a test',
      topology: { shape: 'all-to-all', nodes: 2 },
      heartbeat: { interval },
      warmup: '10s',
      phases: [{ name: 'only', for: '10s', faults }],
    },
    { trials },
  );
}

// Gaps between packets are 75 to 100% of the interval, so on average the last packet was sent 0.4405
// intervals before the crash.
test.each([
  { pattern: 'bfd', interval: 300, detection: 900 },
  { pattern: 'bfd:multiplier=5,receive=50ms', interval: 100, detection: 500 },
  { pattern: 'bfd:multiplier=5,receive=100ms', interval: 50, detection: 500, agreed: 100 },
])('$pattern at $interval ms ends a session after $detection ms of silence', async (given) => {
  const { pattern, interval, detection, agreed = interval } = given;
  const times = (await run(pattern, `${interval}ms`, [crash], 400)).map(
    (trial) => listOpinionChanges(trial)[0]!.after,
  );
  expect(Math.min(...times)).toBeGreaterThan(detection - agreed);
  expect(Math.max(...times)).toBeLessThan(detection + 10);
  const mean = times.reduce((sum, time) => sum + time, 0) / times.length;
  expect(Math.abs(mean - (detection - 0.4405 * agreed))).toBeLessThan(0.05 * agreed);
});

test('sends a packet every 0.875 intervals on average, and at most one per second at first', async () => {
  const [trial] = await run('bfd', '10ms', []);
  const { messages } = trial!.traffic!['control']!;
  // Two nodes send for 20 s, of which up to 2 s are the slow handshake. The mean gap is 9.6 ms: 8.75 ms, plus
  // 0.85 ms by which simulated timers are late.
  expect(messages).toBeGreaterThan((2 * 18_000) / 9.6);
  expect(messages).toBeLessThan((2 * 20_000) / 9.6);
});

test('with a multiplier of 1, jitter leaves time for the next packet', async () => {
  const [trial] = await run('bfd:multiplier=1', '50ms', []);
  expect(listOpinionChanges(trial!)).toEqual([]);
});

test('both sides notice that one direction is cut', async () => {
  const cut: FaultInput = { fault: 'partition', from: 'n1', to: 'n2', at: '0s', for: '5s' };
  const [trial] = await run('bfd', '100ms', [cut]);
  const changes = listOpinionChanges(trial!).filter(({ after }) => after < 5000);
  expect(changes.map(({ observer, state }) => [observer, state])).toEqual([
    ['n2', 'suspect'],
    ['n1', 'suspect'],
  ]);
});
