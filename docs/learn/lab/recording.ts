/** Recordings of readers, which never leave their page. A script of its own, loaded when somebody opens one. */
import { detectors } from '../../../detectors/index.ts';
import type { DetectorDefinition } from '../../../harness/base/detector.ts';
import type { Link, Ms } from '../../../harness/base/model.ts';
import { dropStale, type Fresh, suspicionsOf } from '../../../harness/judge/candidates/fresh.ts';
import { readTrace } from '../../../harness/trace/read.ts';
import type { Span } from '../../../harness/trace/timeline.ts';
import { hold } from './page-node.ts';

/** The sender that was silent for longest, and the moment at which it was. */
export interface OwnRecording {
  readonly link: Link;
  readonly interval: Ms;
  readonly fresh: Fresh;
  readonly until: Ms;
  readonly silence: Span;
  readonly senders: number;
}

export function readRecording(name: string, bytes: Uint8Array<ArrayBuffer>): OwnRecording {
  hold(bytes);
  const { about, trials } = readTrace(name);
  const heard = trials
    .flatMap(({ observations }) => observations)
    .map((observation) => ({ ...observation, fresh: dropStale(observation) }))
    .filter(({ fresh }) => fresh.at.length > 2);
  const all = heard.map(({ link, fresh, until }) => {
    const { at } = fresh;
    let longest = 1;
    for (let i = 2; i < at.length; i++)
      if (at[i]! - at[i - 1]! > at[longest]! - at[longest - 1]!) longest = i;
    return { link, fresh, until, silence: { from: at[longest - 1]!, until: at[longest]! } };
  });
  const [worst] = all.sort((a, b) => b.silence.until - b.silence.from - (a.silence.until - a.silence.from));
  if (!worst) throw new Error('no sender in the trace has at least three heartbeats');
  return { ...worst, interval: about.interval, senders: all.length };
}

export interface OwnVerdict {
  /** Suspicions of a sender that came back. */
  readonly alarms: readonly Span[];
  /** How long a crash goes unnoticed, on average over all moments at which it can happen. */
  readonly noticed: Ms;
}

export function judgeRecording(
  { link, interval, fresh, until }: OwnRecording,
  detector: string,
  params: Record<string, unknown>,
): OwnVerdict {
  const definition = (detectors as Record<string, DetectorDefinition>)[detector]!;
  const parsed = definition.params.parse(params) as Record<string, unknown>;
  const create = () => definition.create(parsed, { interval });
  const { at, seq, sentAt } = fresh;
  const last = at.at(-1)!;
  const alarms = suspicionsOf(link, fresh, create, until).filter((span) => span.until <= last);
  const judged = create();
  let patience = 0;
  for (let i = 0; i < at.length; i++) patience += judged.heartbeat(at[i]!, seq[i]!, sentAt[i]!) - at[i]!;
  return { alarms, noticed: patience / at.length - interval / 2 };
}
