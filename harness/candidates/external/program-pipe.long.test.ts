import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { DetectorDefinition } from '../../base/detector.ts';
import { packageRoot } from '../../base/util/host.ts';
import { isIntegerParam } from '../../base/util/params.ts';
import { CLEAN_HEARTBEATS, createTestDetector, LOSSY_HEARTBEATS } from '../../dev/testing/heartbeats.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { startDetectorProgram } from './detector-program.ts';

const python = spawnSync('python3', ['--version']).status === 0;

function script(text: string): string {
  const path = join(createTestFolder(), 'program');
  writeFileSync(path, text);
  chmodSync(path, 0o755);
  return path;
}

/**
 * Creates a detector program that answers each request `q` with the result of the given JavaScript function.
 */
function program(answer: string): string {
  return script(
    `#!${process.execPath}\nconst lines = require('node:readline').createInterface({ input: process.stdin });\n` +
      `let last = 0;\nlines.on('line', (line) => { const q = JSON.parse(line); console.log(JSON.stringify((${answer})(q))); });\n`,
  );
}

function createFrom(definition: DetectorDefinition, params: Record<string, unknown> = {}) {
  const parsed = definition.params.parse(params) as Record<string, unknown>;
  return definition.create(parsed, { interval: 100 });
}

describe.runIf(python)('the Python example in the documentation', () => {
  const page = readFileSync(join(packageRoot(), 'docs', 'reference', 'plugins.md'), 'utf8');
  const [, source] = /```python\n(.*?)```/s.exec(page)!;

  test('gives the same deadlines as the built-in detector, for two peers at once', () => {
    const definition = startDetectorProgram(script(source!));
    expect(definition.name).toBe('python-chen');
    const pairs = [CLEAN_HEARTBEATS, LOSSY_HEARTBEATS].map((beats) => ({
      beats,
      theirs: createFrom(definition, { alpha: '50ms' }),
      ours: createTestDetector('chen', { alpha: '50ms', window: 100 }),
    }));
    for (let i = 0; i < LOSSY_HEARTBEATS.length; i++) {
      for (const { beats, theirs, ours } of pairs) {
        const [seq, at] = beats[i]!;
        expect(theirs.heartbeat(at, seq, at)).toBeCloseTo(ours.heartbeat(at, seq, at), 6);
      }
    }
  });

  test('has parameters with defaults and validation', () => {
    const definition = startDetectorProgram(script(source!));
    expect(definition.params.parse({})).toEqual({ alpha: 500, window: 100 });
    expect(definition.params.safeParse({ alhpa: '1s' }).success).toBe(false);
    expect(definition.params.safeParse({ alpha: 'soon' }).success).toBe(false);
  });
});

test('finds the deadline of a program that returns suspicion levels', () => {
  const definition = startDetectorProgram(
    program(`(q) => q.flatline ? { name: 'levels', threshold: 3 }
      : q.now !== undefined ? { suspicion: (q.now - last) / 100 }
      : (q.at !== undefined && (last = q.at), {})`),
  );
  expect(definition.threshold?.({}, { interval: 100 })).toBe(3);
  expect(createFrom(definition).heartbeat(1000, 0, 1000)).toBeCloseTo(1300, 2);
});

test('finds the deadlines of a program that exits when it is asked about a long silence', () => {
  // The timeout of each peer is its last gap. The program exits on a silence of more than three timeouts.
  const definition = startDetectorProgram(
    program(`(q) => {
      if (q.flatline) return (globalThis.peers = {}), { name: 'fragile', threshold: 1 };
      if (q.params) return (peers[q.peer] = [0]), {};
      if (q.at !== undefined) return peers[q.peer].unshift(q.at), {};
      const [latest, earlier] = peers[q.peer];
      const suspicion = (q.now - latest) / (latest - earlier);
      return suspicion > 3 ? process.exit(1) : { suspicion };
    }`),
  );
  const first = createFrom(definition);
  const second = createFrom(definition);
  expect(second.heartbeat(50, 0, 50)).toBe(100);
  expect(first.heartbeat(5000, 0, 5000)).toBe(10_000);
  expect(first.heartbeat(5100, 1, 5100)).toBe(5200);
  expect(second.heartbeat(250, 1, 250)).toBe(450);
});

test('a late notification of the previous response is not taken for the next', () => {
  const detector = createFrom(
    startDetectorProgram(
      program(`(q) => {
        if (q.seq === 0) for (const end = Date.now() + 50; Date.now() < end; );
        return q.flatline ? { name: 'slow' } : { deadline: q.at + 500 };
      }`),
    ),
  );
  const wait = vi.spyOn(Atomics, 'wait').mockReturnValueOnce('ok');
  onTestFinished(() => wait.mockRestore());
  expect(detector.heartbeat(100, 0, 100)).toBe(600);
});

test('reads the deadline null as never', () => {
  const definition = startDetectorProgram(
    program(`(q) => q.flatline ? { name: 'never' } : { deadline: null }`),
  );
  expect(createFrom(definition).heartbeat(0, 0, 0)).toBe(Number.POSITIVE_INFINITY);
});

describe('the description of a program', () => {
  const PARAMS = `{"threshold": {"default": 8.0, "effect": ""}, "window": {"default": 10, "effect": ""}, "floor": {"default": "1s", "effect": ""}}`;
  const describeAs = (fields: string) =>
    startDetectorProgram(
      script(`#!/bin/sh\nread _; echo '{"name": "mine", "params": ${PARAMS}${fields}}'\n`),
    );
  const listWhole = ({ params }) => Object.keys(params.shape).filter((name) => isIntegerParam(params, name));

  test('can have a grid, and a threshold that is a parameter', () => {
    const definition = describeAs(', "threshold": "threshold", "grid": {"floor": [500, "2s"]}');
    expect(definition.grid({ interval: 100 })).toEqual({ floor: [500, 2000] });
    expect(definition.threshold({ threshold: 3 })).toBe(3);
  });

  test('keeps the tuned values of a number whole unless one has a fraction, but accepts any', () => {
    const definition = describeAs('');
    expect(listWhole(definition)).toEqual(['window']);
    expect(definition.params.parse({ window: 2.5 })).toMatchObject({ window: 2.5 });
    expect(listWhole(describeAs(', "grid": {"window": [1, 1.5]}'))).toEqual([]);
  });

  test('without a grid gets the values of the default one that the program accepts', () => {
    const definition = startDetectorProgram(
      program(`(q) => q.flatline ? { name: 'mine', params: { misses: { default: 2, effect: '' } } }
        : q.params?.misses > 6 ? process.exit(1) : { deadline: q.at + 500 }`),
    );
    expect(definition.grid({ interval: 100 })).toEqual({ misses: [1, 2, 3, 4, 6] });
  });

  test.each([
    ['"grid": {"windw": [1]}', /unknown parameter "windw".*"window"/],
    ['"grid": {"window": 1}', /grid\.window/],
    ['"grid": {"window": ["1s"]}', /"1s" does not have the type/],
    ['"grid": {"floor": ["soon"]}', /"soon" does not have the type/],
    ['"threshold": "floor"', /threshold: must be a number, or the name/],
  ])('is rejected with %s', (field, message) => {
    expect(() => describeAs(`, ${field}`)).toThrow(failure(message));
  });
});

test('a program that has exited serves new peers again', () => {
  const definition = startDetectorProgram(
    program(`(q) => q.flatline ? { name: 'no' } : q.at < 0 ? process.exit(3) : { deadline: q.at + 5 }`),
  );
  expect(() => createFrom(definition).heartbeat(-1, 0, 0)).toThrow(failure(/exit code 3/));
  expect(createFrom(definition).heartbeat(1, 0, 0)).toBe(6);
});

test('after 10,000 peers, new ones get another process, and the old ones keep theirs', () => {
  const definition = startDetectorProgram(
    program(`(q) => q.flatline ? { name: 'pid' } : { deadline: process.pid }`),
  );
  const peers = Array.from({ length: 10_001 }, () => definition.create({}, { interval: 100 }));
  const [first, last, next] = [0, 9999, 10_000].map((i) => peers[i].heartbeat(0, 0, 0));
  expect(last).toBe(first);
  expect(next).not.toBe(first);
});

/** Returns a matcher for a `detector-failed` error whose message matches the pattern. */
const failure = (message: RegExp) =>
  expect.objectContaining({ code: 'detector-failed', message: expect.stringMatching(message) });

describe('reports a program that', () => {
  test.each([
    [
      'refuses a question',
      `(q) => q.flatline ? { name: 'no' } : { error: 'too early' }`,
      /returned an error for .*"peer":1.*: too early/,
    ],
    [
      'gives an invalid answer',
      `(q) => q.flatline ? { name: 'no' } : { dedline: 1 }`,
      /deadline.*\{"dedline":1\}/,
    ],
    [
      'ends during the run',
      `(q) => q.flatline ? { name: 'no' } : (console.error('out of ideas'), process.exit(7))`,
      /exit code 7\): out of ideas/,
    ],
  ])('%s', (_, answer, message) => {
    const definition = startDetectorProgram(program(answer));
    expect(() => createFrom(definition).heartbeat(0, 0, 0)).toThrow(failure(message));
  });

  test('writes a line without a question', () => {
    const definition = startDetectorProgram(
      program(
        `(q) => { if (!q.flatline) setTimeout(() => console.log('by the way'), 0); return q.flatline ? { name: 'chatty' } : { deadline: 1 }; }`,
      ),
    );
    const ask = (): void => {
      const detector = createFrom(definition);
      for (let i = 0; i < 1000; i++) detector.heartbeat(i, i, i);
    };
    // If a request is already waiting when the program prints its unrequested line, that line is taken as the
    // response. Either error is therefore correct.
    expect(ask).toThrow(failure(/without a request: by the way|is not JSON/));
  });

  test('does not describe itself', () => {
    expect(() => startDetectorProgram(program('() => ({})'))).toThrow(failure(/"flatline":1.*name/));
    expect(() => startDetectorProgram(script('#!/bin/sh\necho hello\n'))).toThrow(failure(/is not JSON/));
  });

  test('cannot run', () => {
    const path = join(createTestFolder(), 'plain');
    writeFileSync(path, '');
    expect(() => startDetectorProgram(path)).toThrow(
      expect.objectContaining({ code: 'invalid-file', where: path }),
    );
    expect(() => startDetectorProgram(script('#!/no/such/interpreter\n'))).toThrow(
      failure(/failed to start/),
    );
  });
});
