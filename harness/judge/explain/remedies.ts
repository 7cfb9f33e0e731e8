/** What other settings would have done with the same silence, and which of them would have been better. */
import type { Ms } from '../../base/model.ts';
import type { Met } from '../../base/result.ts';
import { type JudgedLife, judgeLife } from '../scoring/incident.ts';
import type { WatchedSetting } from '../watch/settings.ts';
import { type FoundEvent, SLOW, type Tried } from './search.ts';

/** As in `tune`, a setting must also hold if the silence had lasted longer by this factor. */
const SPARE = 1.1;

export interface SettingOutcome extends Tried {
  /** Short, for tables: `5s`, or `pauseGuard 1s`. */
  readonly name: string;
  readonly isToday: boolean;
  /** What it would have made of the silence. A crash is `noticed` after `wait`. */
  readonly outcome: 'suspected' | 'just avoided' | 'avoided' | 'noticed';
  /** The silence that it would have allowed here; 0 if the peer was already suspected. */
  readonly wait: Ms;
}

export function outcomeOf(event: FoundEvent, setting: WatchedSetting, tried: Tried): SettingOutcome {
  const { kind, story, row } = event;
  const { name, isToday } = setting;
  const judge = (factor: number): JudgedLife =>
    judgeLife(upTo(event, factor), story.adapt(setting.create(undefined, story.phase)));
  const judged = judge(1);
  const wait = Math.max(0, judged.deadlines[row]! - story.at[row]!);
  const suspects = ({ suspicions }: JudgedLife): boolean =>
    suspicions.some(({ until }) => until > story.at[row]!);
  const outcome =
    kind === 'slow detection' || kind === 'detection'
      ? 'noticed'
      : suspects(judged)
        ? 'suspected'
        : suspects(judge(SPARE))
          ? 'just avoided'
          : 'avoided';
  return { name, isToday, ...tried, outcome, wait };
}

/** The life until the end of the silence, which lasts longer by a factor. */
function upTo({ story, row }: FoundEvent, factor: number) {
  const { at, seq, sentAt, stalls, until, link } = story;
  const from = at[row]!;
  const later = (time: Ms): Ms => (time > from ? from + factor * (time - from) : time);
  const next = row + 1 < at.length ? at[row + 1]! : until;
  const rows = Math.min(at.length, row + 2);
  return {
    link,
    seq: seq.subarray(0, rows),
    sentAt: sentAt.subarray(0, rows),
    at: at.subarray(0, rows).map(later),
    until: later(next),
    stalls: stalls
      .filter((one: Pick<Met, 'from'>) => one.from < next)
      .map((one) => ({ from: later(one.from), until: later(one.until) })),
  };
}

/**
 * The fastest setting that would have prevented the incident, and is not wrong more often than that of today. Undefined if there is none, or if
 * there is nothing to prevent. A persistent suspicion has no remedy: a longer timeout only makes it rarer.
 */
export function remedyAmong(
  kind: FoundEvent['kind'],
  outcomes: readonly SettingOutcome[],
): SettingOutcome | undefined {
  const today = outcomes.find(({ isToday }) => isToday)!;
  if (today.persistent) return undefined;
  const helps = ({ outcome, wait }: SettingOutcome): boolean =>
    kind === 'false positive' ? outcome === 'avoided' : kind === 'slow detection' && wait < today.wait / SLOW;
  return outcomes
    .filter(
      (one) => helps(one) && !one.isToday && !one.persistent && one.falsePositives <= today.falsePositives,
    )
    .sort((a, b) => a.allowed - b.allowed || a.falsePositives - b.falsePositives)[0];
}
