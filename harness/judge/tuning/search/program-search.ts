/**
 * Spares an external program most replays of a search. Its deadlines are remembered, and if they are affine in
 * the margin, one or two replays give those of every margin.
 */
import { isDeepStrictEqual } from 'node:util';
import type { DetectorDefinition } from '../../../base/detector.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import {
  connectDeadlines,
  DEADLINE_TOLERANCE_MS,
  replayLine,
} from '../../scoring/margins/affine-deadlines.ts';
import type { ReplayableSenderLife } from '../../scoring/margins/heartbeats.ts';
import type { DetectorParams } from '../../scoring/margins/ranges.ts';
import { takeLeadingRounds } from '../../scoring/margins/recording.ts';
import { type AffineMargin, probeAffineMargin } from './affine-probe.ts';
import { DeadlineMemo } from './deadline-memo.ts';
import type { SettingCriteria } from './goals.ts';
import type { DefinitionForLife, SettingReplayer } from './replayer.ts';
import type { SearchSpace } from './space.ts';

/** A real replay of this many heartbeats confirms an affine fit. The held-out and ranking trials are real too. */
const MAX_CONFIRMING_HEARTBEATS = 300_000;

const ANY_SETTING: SettingCriteria = {
  prefers: 'faster',
  cliffScale: 1,
  isTooFast: () => false,
  isTooSlow: () => false,
};

/**
 * Runs a search with the shortcuts that its detector allows. Modules are fast enough without, and most deadlines
 * of a program that reports levels are never searched for.
 */
export async function searchWithShortcuts<Found extends { readonly params: DetectorParams }>(
  space: SearchSpace,
  search: (space: SearchSpace) => Promise<Found | undefined>,
): Promise<Found | undefined> {
  const { subject, definition, ranges, replayer } = space;
  const isCostly = isExternalProgram(subject.file) && !definition.threshold;
  if (!isCostly || replayer.hasClockFaults) return search(space);
  const memo = new DeadlineMemo(definition);
  const real = replayer.withDefinition(rememberDeadlines(definition, memo));
  const affine = probeAffineMargin(definition, ranges, replayer.recording.interval);
  if (affine) {
    const derived = replayer.withDefinition(deriveDeadlines(definition, memo, affine));
    const found = await search({ ...space, replayer: derived });
    if (found && agreeOnSetting(derived, real, found.params)) return found;
  }
  return search({ ...space, replayer: real });
}

function rememberDeadlines(definition: DetectorDefinition, memo: DeadlineMemo): DefinitionForLife {
  // A wrapper may move a deadline when the observer pauses.
  return (life) =>
    life && life.stalls.length === 0 ? { ...definition, create: createFromMemo(memo, life) } : definition;
}

function createFromMemo(memo: DeadlineMemo, life: ReplayableSenderLife): DetectorDefinition['create'] {
  return (params, context) => {
    const deadlines = memo.get(params, context, life);
    let row = 0;
    return { heartbeat: () => deadlines[row++]! };
  };
}

function deriveDeadlines(
  definition: DetectorDefinition,
  memo: DeadlineMemo,
  { param, anchors: [low, high], shift }: AffineMargin,
): DefinitionForLife {
  const remembered = rememberDeadlines(definition, memo);
  return (life) => ({
    ...remembered(life),
    family: {
      param,
      margin: (params) => (params[param] as number) - low,
      create(params, context) {
        const replayAt = (margin: number) => ({
          margin,
          deadlines: memo.get({ ...params, [param]: margin }, context, life!),
        });
        const first = replayAt(low);
        return replayLine(
          shift === undefined ? connectDeadlines(first, replayAt(high)) : { ...first, spreadAt: () => shift },
        );
      },
    },
  });
}

function agreeOnSetting(derived: SettingReplayer, real: SettingReplayer, params: DetectorParams): boolean {
  const start = takeLeadingRounds(real.recording, MAX_CONFIRMING_HEARTBEATS);
  const expected = derived.withRecording(start).measure(params, ANY_SETTING)!;
  const actual = real.withRecording(start).measure(params, ANY_SETTING)!;
  const isSameTime = (time: number, i: number): boolean =>
    time === actual.detectionTimes[i] || Math.abs(time - actual.detectionTimes[i]!) < DEADLINE_TOLERANCE_MS;
  return (
    isDeepStrictEqual(expected.falsePositives, actual.falsePositives) &&
    expected.hasPersistentSuspicion === actual.hasPersistentSuspicion &&
    expected.detectionTimes.every(isSameTime)
  );
}
