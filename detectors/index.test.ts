import { describe, expect, test } from 'vitest';
import * as z from 'zod';
import { buildStandardDetectorPreset } from '../harness/candidates/loading/lineups.ts';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { fc, prop } from '../harness/dev/testing/scenarios.ts';
import { detectors } from './index.ts';

/**
 * Random heartbeat histories. Each entry is a gap in whole milliseconds, and the amount by which the sequence
 * number advances.
 */
const history = fc.array(fc.tuple(fc.integer({ min: 1, max: 400 }), fc.integer({ min: 1, max: 3 })), {
  minLength: 1,
  maxLength: 40,
});

function feed(name: string, gaps: readonly (readonly [number, number])[], shift = 0) {
  const detector = createTestDetector(name);
  let at = shift;
  let seq = 0;
  let deadline = Number.NaN;
  for (const [gap, skip] of gaps) {
    at += gap;
    seq += skip;
    deadline = detector.heartbeat(at, seq, seq * 100 + shift);
  }
  return { detector, at, deadline };
}

describe.each(Object.entries(detectors))('%s', (name, definition) => {
  test('is listed by its name, cites its source and describes each parameter', () => {
    expect(definition.name).toBe(name);
    expect(definition.cite.length).toBeGreaterThan(5);
    const { properties = {} } = z.toJSONSchema(definition.params, { io: 'input' }) as {
      properties?: Record<string, { description?: string }>;
    };
    for (const { description } of Object.values(properties)) expect(description).toMatch(/\.$/);
  });

  test('has only its own parameters in its grid', () => {
    for (const param of Object.keys(definition.grid({ interval: 100 }))) {
      expect(Object.keys(definition.params.shape)).toContain(param);
    }
  });

  prop.prop([history])('returns a number as deadline after every heartbeat', (gaps) => {
    expect(feed(name, gaps).deadline).not.toBeNaN();
  });

  prop.prop([history, fc.integer({ min: -1000, max: 100_000 })])(
    'returns deadlines relative to the arrival times',
    (gaps, shift) => {
      expect(feed(name, gaps, shift).deadline).toBeCloseTo(feed(name, gaps).deadline + shift, 5);
    },
  );

  prop.prop([history])('shares no state between instances', (gaps) => {
    const alone = feed(name, gaps).deadline;
    const other = createTestDetector(name);
    const detector = createTestDetector(name);
    let at = 0;
    let seq = 0;
    let deadline = Number.NaN;
    for (const [gap, skip] of gaps) {
      at += gap;
      seq += skip;
      other.heartbeat(at * 2, seq, 0);
      deadline = detector.heartbeat(at, seq, seq * 100);
    }
    expect(deadline).toBe(alone);
  });

  prop.prop([history])(
    'never lowers its level during silence, and reaches the threshold at the deadline',
    (gaps) => {
      const { detector, at, deadline } = feed(name, gaps);
      if (!detector.suspicion) return;
      const params = definition.params.parse({}) as Record<string, unknown>;
      const threshold = definition.threshold!(params, { interval: 100 });
      if (deadline > at) expect(detector.suspicion(deadline)).toBeGreaterThanOrEqual(threshold - 1e-5);
      for (let silence = 0; silence < 5000; silence += 250) {
        expect(detector.suspicion(at + silence + 250)).toBeGreaterThanOrEqual(
          detector.suspicion(at + silence),
        );
      }
    },
  );
});

test('the standard line-up is valid at every interval', () => {
  for (const interval of [1, 20, 100, 1000]) {
    for (const { use, with: fixed, grid } of buildStandardDetectorPreset(interval)) {
      for (const [param, values] of Object.entries(grid)) {
        for (const value of values) {
          expect(detectors[use]!.params.safeParse({ ...fixed, [param]: value }).success).toBe(true);
        }
      }
    }
  }
});
