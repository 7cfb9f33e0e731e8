import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { HOUR } from '../base/util/units.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { fc, prop } from '../dev/testing/scenarios.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  observationToPlainObject,
  TEST_TRACE_METADATA,
  writeTestTrace,
} from '../dev/testing/traces.ts';
import { MAX_SECTION_ROWS, UNFINISHED_SUFFIX } from './format.ts';
import { readTrace } from './read.ts';
import { countHeartbeats, type GroundTruthEvent, listObservations } from './trace.ts';
import { TraceWriter } from './write.ts';

/** A random time step, which is not always a whole number of microseconds. */
const step = fc.oneof(
  fc.integer({ min: 0, max: 3 }),
  fc.integer({ min: 0, max: 2000 }).map((sevenths) => sevenths / 7),
  fc.constantFrom(HOUR, 30 * HOUR, 0.0004, 0.0005),
);
const act = fc.oneof(
  { weight: 6, arbitrary: fc.constant('heard' as const) },
  { weight: 2, arbitrary: fc.constant('lost' as const) },
  { weight: 1, arbitrary: fc.constantFrom('flush' as const, 'describe' as const) },
);
/**
 * A random call of the writer. Sequence numbers may repeat and decrease. An arrival may precede its send
 * time, as with clocks that differ.
 */
const action = fc.record({
  act,
  observation: fc.nat(2),
  seq: fc.oneof(fc.nat(12), fc.constantFrom(2 ** 32 - 1, 70_000)),
  ahead: step,
  delay: fc.oneof(step, fc.constantFrom(-5, -0.25)),
  incarnation: fc.nat(2),
});

const micro = (ms: number): number => Math.round(1000 * ms) / 1000;

prop.prop([fc.array(action, { maxLength: 60 }), fc.boolean(), fc.constantFrom(100, 0.3333, 1000)])(
  'reads back everything with microsecond precision, in any order',
  (acts, restarts, interval) => {
    const path = join(createTestFolder(), 'x.fltrace');
    const about = { ...TEST_TRACE_METADATA, interval, seed: 7, licence: 'none' };
    const writer = new TraceWriter(path, about);
    const observations = [0, 1, 2].map((i) => ({
      index: writer.startObservation({ from: `n${i}`, to: 'observer' }, i),
      heard: [] as unknown[],
      lost: [] as unknown[],
    }));
    let now = 0;
    for (const { act, observation, seq, ahead, delay, incarnation: life } of acts) {
      now += ahead;
      const { index, heard, lost } = observations[observation]!;
      const incarnation = restarts ? life : 0;
      if (act === 'heard') {
        writer.heard(index, seq, now - delay, now, incarnation);
        heard.push({ at: micro(now), seq, sentAt: micro(now - delay), incarnation });
      } else if (act === 'lost') {
        writer.lost(index, seq, now);
        lost.push({ seq, sentAt: micro(now) });
      } else if (act === 'flush') writer.flush();
      else writer.describe({ ...about, sendTimes: 'unknown' });
    }
    const stalls = [{ from: 1, until: 2.5 }];
    for (const { index } of observations) writer.ended(index, now + 1, index === 1 ? stalls : []);
    writer.finish();
    const trace = readTrace(path);
    const described = acts.some(({ act }) => act === 'describe');
    expect(trace.about).toEqual(described ? { ...about, sendTimes: 'unknown' } : about);
    expect(trace.unfinished).toBe(false);
    expect(listObservations(trace).map(observationToPlainObject)).toEqual(
      observations.map(({ index, heard, lost }) => ({
        link: `n${index}-observer`,
        from: index,
        until: micro(now + 1),
        heard,
        lost,
        stalls: index === 1 ? stalls : [],
      })),
    );
  },
);

test('reads back an observation with more rows than fit into a section, without incarnations if the sender never restarted', () => {
  const path = join(createTestFolder(), 'long.fltrace');
  const beats = buildSteadyHeartbeats(2 * MAX_SECTION_ROWS + 3, 100, (seq) =>
    seq % 10 === 9 ? null : (seq % 7) / 1000,
  );
  const observation = buildTestObservation(beats);
  const trace = buildTestTrace([observation]);
  writeTestTrace(path, trace);
  const [read] = listObservations(readTrace(path));
  expect(read!.heard.incarnation).toBeUndefined();
  for (const column of ['at', 'seq', 'sentAt'] as const) {
    expect(read!.heard[column].every((value, i) => value === observation.heard[column][i])).toBe(true);
  }
  expect(countHeartbeats(buildTestTrace([read!]))).toEqual(countHeartbeats(trace));
  // The trace of a steady sender compresses to less than a quarter of a byte per heartbeat.
  expect(statSync(path).size).toBeLessThan(beats.length / 4);
});

test('has incarnations only of senders that restarted', () => {
  const path = join(createTestFolder(), 'two.fltrace');
  const restarted = buildTestObservation([
    ...buildSteadyHeartbeats(3, 100),
    { seq: 0, sentAt: 400, at: 401, incarnation: 1 },
  ]);
  writeTestTrace(path, buildTestTrace([buildTestObservation(buildSteadyHeartbeats(3, 100)), restarted]));
  const lives = listObservations(readTrace(path)).map(
    ({ heard }) => heard.incarnation && [...heard.incarnation],
  );
  expect(lives).toEqual([undefined, [0, 0, 0, 1]]);
});

test('shares columns between threads', () => {
  const path = join(createTestFolder(), 'x.fltrace');
  writeTestTrace(
    path,
    buildTestTrace([
      buildTestObservation([
        ...buildSteadyHeartbeats(3, 100),
        { seq: 0, sentAt: 400, at: 401, incarnation: 1 },
      ]),
    ]),
  );
  const [{ heard, lost }] = listObservations(readTrace(path)) as [ReturnType<typeof buildTestObservation>];
  for (const column of [heard.at, heard.seq, heard.sentAt, heard.incarnation!, lost.seq, lost.sentAt])
    expect(column.buffer).toBeInstanceOf(SharedArrayBuffer);
});

test('reads back events in the order they were written, including one without an end', () => {
  const path = join(createTestFolder(), 'x.fltrace');
  const crash: GroundTruthEvent = { cause: 'crash', node: 'n1', from: 5, until: Number.POSITIVE_INFINITY };
  const cut: GroundTruthEvent = { cause: 'partition', link: { from: 'n1', to: 'n2' }, from: 1, until: 2 };
  const writer = new TraceWriter(path, TEST_TRACE_METADATA);
  writer.events({ truth: [crash], marks: [{ at: 1, text: 'one' }] });
  writer.events({ truth: [cut] });
  writer.events({ marks: [{ at: 2, text: 'two' }] });
  writer.finish();
  expect(readTrace(path).trials).toEqual([
    {
      observations: [],
      truth: [crash, cut],
      marks: [
        { at: 1, text: 'one' },
        { at: 2, text: 'two' },
      ],
    },
  ]);
});

test('leaves a .part file with all flushed data if it is never finished', () => {
  const path = join(createTestFolder(), 'x.fltrace');
  const writer = new TraceWriter(path, TEST_TRACE_METADATA);
  const observation = writer.startObservation({ from: 'n1', to: 'observer' }, 10);
  for (const { seq, sentAt, at } of buildSteadyHeartbeats(20, 100))
    writer.heard(observation, seq, sentAt, at!);
  writer.lost(observation, 20, 2000);
  writer.flush();
  writer.heard(observation, 21, 2100, 2101);
  expect(existsSync(path)).toBe(false);
  const trace = readTrace(`${path}${UNFINISHED_SUFFIX}`);
  expect(trace.unfinished).toBe(true);
  expect(listObservations(trace).map(observationToPlainObject)).toEqual([
    observationToPlainObject(
      buildTestObservation([...buildSteadyHeartbeats(20, 100), { seq: 20, sentAt: 2000 }], {
        from: 10,
        until: 1901,
      }),
    ),
  ]);
});

test('deletes the file when discarded', () => {
  const folder = createTestFolder();
  const writer = new TraceWriter(join(folder, 'x.fltrace'), TEST_TRACE_METADATA);
  writer.discard();
  expect(readdirSync(folder)).toEqual([]);
});

test.each([
  ['a negative slot', { seq: -1, sentAt: 0, at: 1 }],
  ['a fractional slot', { seq: 1.5, sentAt: 0, at: 1 }],
  ['a slot of more than 32 bits', { seq: 2 ** 32, sentAt: 0, at: 1 }],
  ['a time that is not a number', { seq: 0, sentAt: Number.NaN, at: 1 }],
  ['an infinite time', { seq: 0, sentAt: 0, at: Number.POSITIVE_INFINITY }],
])('rejects %s', (_, { seq, sentAt, at }) => {
  const folder = createTestFolder();
  const writer = new TraceWriter(join(folder, 'x.fltrace'), TEST_TRACE_METADATA);
  const observation = writer.startObservation({ from: 'n1', to: 'observer' });
  expect(() => {
    writer.heard(observation, seq, sentAt, at);
    writer.flush();
  }).toThrow(expect.objectContaining({ code: 'invalid-value' }));
  writer.discard();
  expect(readdirSync(folder)).toEqual([]);
});

test('reports a missing folder, and a name that belongs to a folder', () => {
  const folder = createTestFolder();
  mkdirSync(join(folder, 'taken.fltrace', 'by'), { recursive: true });
  for (const path of [join(folder, 'nowhere', 'x.fltrace'), join(folder, 'taken.fltrace')])
    expect(() => writeTestTrace(path, buildTestTrace([]))).toThrow(
      expect.objectContaining({ code: 'write-failed', where: path }),
    );
  expect(readdirSync(folder)).toEqual(['taken.fltrace']);
});
