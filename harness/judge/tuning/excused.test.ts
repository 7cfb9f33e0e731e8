/** Tests which gaps a replay leaves out if a scenario excuses suspicions. */

import { describe, expect, test } from 'vitest';
import fixed from '../../../detectors/fixed.ts';
import { Replay } from '../../candidates/replay/replay.ts';
import { buildSteadyHeartbeats, buildTestObservation, buildTestTrace } from '../../dev/testing/traces.ts';
import { listSilencesLongestFirst } from '../../operations/tune/judge/silences.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import { toReplayableLife } from '../scoring/margins/heartbeats.ts';
import { findLongestSilence } from './lives.ts';
import {
  buildReplayInput,
  hashReplayInput,
  type ReplayInput,
  stretchSilences,
  sumReplayObservedTime,
} from './replay-input.ts';
import { replayConfiguration } from './task.ts';

/** Heartbeats from 0 to 200 s, with gaps from 10 s to 11 s and from 150 s to 158 s. */
const observation = buildTestObservation(
  buildSteadyHeartbeats(2001, 100, (seq) =>
    (seq > 100 && seq < 110) || (seq > 1500 && seq < 1580) ? null : 0,
  ),
);
const plain = buildReplayInput(buildTestTrace([observation]), 'a.fltrace', { warmup: 0 });
const PARTITION: TimeSpan = { from: 150_050, until: 158_150 };

describe.each([false, true])('packed heartbeats: %s', (shouldPack) => {
  function excuse(...excused: TimeSpan[]): ReplayInput {
    const { link, until, stalls, heard } = observation;
    const life = toReplayableLife({ link, until, stalls, ...heard }, 0, shouldPack);
    return { ...plain, lives: [{ ...life, excused }] };
  }

  test('every gap that overlaps an excused period is not observed', () => {
    expect(sumReplayObservedTime(plain)).toBe(200_000);
    expect(sumReplayObservedTime(excuse(PARTITION))).toBe(191_800);
    expect(sumReplayObservedTime(excuse({ from: 150_000, until: 158_000 }))).toBe(192_000);
    expect(
      sumReplayObservedTime(excuse({ from: 10_100, until: 10_200 }, { from: 10_500, until: 10_600 })),
    ).toBe(199_000);
  });

  test('an excused gap is no silence', () => {
    const input = excuse(PARTITION);
    expect(findLongestSilence(plain.lives)).toBe(8000);
    expect(findLongestSilence(input.lives)).toBe(1000);
    expect(listSilencesLongestFirst(input)).toEqual([{ at: 10_000, length: 1000, node: 'n1' }]);
  });

  test('an excused gap does not count against the safety margin', () => {
    const setting = { detector: 'fixed', spec: '', params: { timeout: 1500 } };
    const count = (input) =>
      replayConfiguration(setting, { intervals: false }, fixed, input, Replay).falsePositives;
    expect(count(excuse(PARTITION))).toBe(0);
    expect(count(stretchSilences(excuse(PARTITION), 2))).toBe(1);
    expect(count(stretchSilences(plain, 2))).toBe(2);
  });

  test('excused time changes the hash', () => {
    expect(hashReplayInput(excuse(PARTITION))).not.toBe(hashReplayInput(plain));
  });
});
