import { expect, test } from 'vitest';
import { detectors } from '../../../../detectors/index.ts';
import { parseDetectorFlag } from '../../../candidates/loading/parse.ts';
import type { AnalyticTuneResult } from '../../../operations/tune/judge/chen.ts';
import { type AnalyticTuneOptions, printAnalyticConfiguration } from './analytic.ts';

const law = {
  text: 'exponential:mean=20ms',
  mean: 20,
  variance: 400,
  tail: (x: number) => (x <= 0 ? 1 : Math.exp(-x / 20)),
};
const asked = { detection: 30_000, recurrence: 30 * 86_400_000, duration: 60_000, loss: 0.01 };

async function calculate(options: AnalyticTuneOptions): Promise<{ exit: number; text: string }> {
  let text = '';
  const exit = await printAnalyticConfiguration(options, (part) => {
    text += part;
  });
  return { exit, text };
}

test('a law of delays: the settings of the paper’s example, and how little it takes to break them', async () => {
  const { exit, text } = await calculate({ ...asked, law });
  expect(exit).toBe(0);
  expect(text).toMatch(
    /detection within 30 s; on average, at most one false positive per 30 days, lasting at most 60 s/,
  );
  expect(text).toMatch(/1% heartbeat loss; delay: exponential:mean=20ms/);
  expect(text).toMatch(/Send a heartbeat every 9.976s \(361 per peer per hour\)/);
  expect(text).toMatch(/nfd-s:delta=20.024s +with synchronized clocks/);
  expect(text).toMatch(/chen:alpha=20.004s +with unsynchronized clocks/);
  expect(text).toMatch(/31.5 days +2.72 s +99.9999% +24.9 s +yes\n/);
  expect(text).toMatch(/twice the loss +6.3 days +.*no\n.*twice the delays +6.72 days +.*no\n/);
  expect(text).toMatch(/Loss bursts and TCP retransmissions cause more false positives/);
});

test('mean and deviation alone: the same, at the worst of all laws', async () => {
  const { exit, text } = await calculate({ ...asked, delayMean: 20, delaySd: Math.sqrt(0.02e6) });
  expect(exit).toBe(0);
  expect(text).toMatch(/delay: mean 20ms, standard deviation 141ms/);
  expect(text).toMatch(/every 9.709s/);
  expect(text).toMatch(/worst case +false positive every/);
  expect(text).toMatch(/30.1 days +9.81 s +99.99962% +– +yes/);
});

test('--json has the same, exactly, and detectors that can be run as they are', async () => {
  const { exit, text } = await calculate({ ...asked, law, json: true });
  expect(exit).toBe(0);
  const { required, network, found } = JSON.parse(text) as AnalyticTuneResult;
  expect({ ...required, loss: network.loss }).toEqual(asked);
  expect(network).toMatchObject({ law: law.text, mean: 20, variance: 400 });
  expect(found).toMatchObject({ interval: 9976, delta: 20_024, alpha: 20_004 });
  expect(found!.messagesPerHour).toBeCloseTo(360.866, 3);
  for (const [spec, param, value] of [
    [found!.detectors.synchronized, 'delta', 20_024],
    [found!.detectors.unsynchronized!, 'alpha', 20_004],
  ] as const) {
    const { use, with: written } = parseDetectorFlag(spec);
    expect(detectors[use]!.params.parse(written)).toMatchObject({ [param]: value });
  }
});

test('what nothing satisfies is a check that failed, with the reason', async () => {
  const { exit, text } = await calculate({ ...asked, detection: 10, delayMean: 20, delaySd: 4 });
  expect(exit).toBe(1);
  expect(text).toMatch(/No configuration meets these requirements: /);
  const { text: json } = await calculate({ ...asked, detection: 10, delayMean: 20, delaySd: 4, json: true });
  expect(JSON.parse(json)).toMatchObject({ impossible: expect.stringMatching(/no heartbeat/) });
});

test('a network that is so bad that it would never be trusted does not keep anything', async () => {
  const slow = { ...law, text: 'slow', mean: 900, variance: 0, tail: (x: number) => (x < 900 ? 1 : 0) };
  const { text } = await calculate({ detection: 1000, recurrence: 900, duration: 900, loss: 0, law: slow });
  expect(text).toMatch(/yes\n/);
  expect(text).toMatch(/twice the delays +always suspected +– +0% +0 ms +no\n/);
});

test('control characters of a law’s name are shown as such', async () => {
  const { text } = await calculate({ ...asked, law: { ...law, text: 'evil\u001b[2J' } });
  expect(text).toContain('evil\\u001b[2J');
});

test.each([
  [{}, 'missing-value'],
  [{ delayMean: 20 }, 'missing-value'],
  [{ law, delaySd: 4 }, 'conflicting-options'],
])('rejects delays given as %o', async (delays, code) => {
  const error = await calculate({ ...asked, ...delays }).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({
    code,
    where: 'flags --law, --delay-mean, --delay-sd',
  });
});
