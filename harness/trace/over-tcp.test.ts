import { expect, test } from 'vitest';
import { buildTestObservation, buildTestTrace } from '../dev/testing/traces.ts';
import { simulateTcpDelivery } from './over-tcp.ts';
import type { Observation } from './trace.ts';

/**
 * Builds a trace with one heartbeat per second and a delay of 5 ms. Heartbeats sent in the given periods are
 * lost.
 */
function recorded(...lost: readonly (readonly [from: number, until: number])[]) {
  const beats = Array.from({ length: 60 }, (_, seq) => {
    const sentAt = 1000 * seq;
    const isLost = lost.some(([from, until]) => sentAt >= from && sentAt < until);
    return { seq, sentAt, ...(!isLost && { at: sentAt + 5 }) };
  });
  const [observation] = simulateTcpDelivery(buildTestTrace([buildTestObservation(beats, { until: 60_000 })]))
    .trials[0]!.observations;
  return observation!;
}

test('a single lost heartbeat arrives 0.2 s late', () => {
  const { heard, lost } = recorded([10_000, 10_001]);
  expect(lost.seq).toHaveLength(0);
  expect(heard.seq[10]).toBe(10);
  expect(heard.at[10]).toBe(10_213);
  expect(heard.at[11]).toBe(11_005);
});

test('after an outage of 8 s, all heartbeats arrive at once, 13.3 s after the first lost one', () => {
  const { heard } = recorded([10_000, 18_000]);
  expect(heard.at[9]).toBe(9005);
  expect([...heard.at.slice(10, 24)]).toEqual(Array.from({ length: 14 }, () => 23_317));
  expect(heard.at[24]).toBe(24_005);
});

test('a heartbeat that was overtaken keeps its recorded arrival', () => {
  const beats = [
    { seq: 1, sentAt: 1000, at: 1005 },
    { seq: 2, sentAt: 2000, at: 2005 },
    { seq: 0, sentAt: 0, at: 2500 },
    { seq: 3, sentAt: 3000, at: 3005 },
    { seq: 4, sentAt: 4000 },
  ];
  const trace = buildTestTrace([buildTestObservation(beats, { until: 6000 })]);
  const { heard } = simulateTcpDelivery(trace).trials[0]!.observations[0]!;
  expect([...heard.at]).toEqual([1005, 2005, 2500, 3005, 4213]);
});

test('all times stay whole microseconds, which take less memory', () => {
  const beats = Array.from({ length: 100 }, (_, seq) => {
    const sentAt = 1000 * seq + 0.123;
    return { seq, sentAt, ...(seq % 10 !== 5 && { at: Math.round(1000 * (sentAt + seq / 7)) / 1000 }) };
  });
  const { heard } = simulateTcpDelivery(buildTestTrace([buildTestObservation(beats)])).trials[0]!
    .observations[0]!;
  for (const at of heard.at) expect(Math.round(1000 * at) / 1000).toBe(at);
  expect(heard.at[4]).toBe(beats[4]!.at);
});

test('without losses, everything stays as it is', () => {
  const trace = buildTestTrace([buildTestObservation([{ seq: 0, sentAt: 0, at: 5 }])]);
  expect(simulateTcpDelivery(trace).trials[0]!.observations[0]!.heard).toBe(
    trace.trials[0]!.observations[0]!.heard,
  );
});

test('reads the heartbeats of an observation only when somebody asks for them', () => {
  const read: number[] = [];
  const observations = [0, 1].map((i) => {
    const { heard, ...others } = buildTestObservation([{ seq: 0, sentAt: 0, at: 5 }]);
    const get = () => {
      read.push(i);
      return heard;
    };
    return Object.defineProperty(others, 'heard', { get }) as Observation;
  });
  const [, second] = simulateTcpDelivery(buildTestTrace(observations)).trials[0]!.observations;
  expect(read).toEqual([]);
  expect([...second!.heard.at]).toEqual([5]);
  expect(read).toEqual([1]);
});

test('what is sent again after the end is lost', () => {
  const { heard, lost } = recorded([50_000, 60_000]);
  expect(heard.seq.at(-1)).toBe(49);
  expect(lost.seq).toHaveLength(10);
});
