/**
 * Reads and scores a reader's trace file in the browser, without uploading it. This is the entry point of
 * recording.js, which is loaded when the reader opens a file.
 */
import { detectors } from '../../../detectors/index.ts';
import type { DetectorDefinition } from '../../../harness/base/detector.ts';
import type { Link, Ms } from '../../../harness/base/model/cluster.ts';
import {
  dropStaleHeartbeats,
  type FreshHeartbeats,
  replaySuspicionSpans,
} from '../../../harness/candidates/replay/fresh.ts';
import { readTrace } from '../../../harness/trace/read.ts';
import type { TimeSpan } from '../../../harness/trace/timeline.ts';
import { setInMemoryFile } from './page-node.ts';

/** The link with the longest gap in a trace file that the reader has opened. */
export interface ReaderTraceLink {
  readonly link: Link;
  readonly interval: Ms;
  readonly fresh: FreshHeartbeats;
  readonly until: Ms;
  /** The longest gap between two heartbeats on this link. */
  readonly silence: TimeSpan;
  readonly senders: number;
}

/** Parses a trace file and returns the link with the longest gap. Throws if no link has three heartbeats. */
export function parseReaderTrace(name: string, bytes: Uint8Array<ArrayBuffer>): ReaderTraceLink {
  setInMemoryFile(bytes);
  const { about, trials } = readTrace(name);
  const usable = trials
    .flatMap(({ observations }) => observations)
    .map((observation) => ({ ...observation, fresh: dropStaleHeartbeats(observation) }))
    .filter(({ fresh }) => fresh.at.length > 2);
  const links = usable.map(({ link, fresh, until }) => {
    const { at } = fresh;
    let longest = 1;
    for (let i = 2; i < at.length; i++)
      if (at[i]! - at[i - 1]! > at[longest]! - at[longest - 1]!) longest = i;
    return { link, fresh, until, silence: { from: at[longest - 1]!, until: at[longest]! } };
  });
  const [worst] = links.sort((a, b) => b.silence.until - b.silence.from - (a.silence.until - a.silence.from));
  if (!worst) throw new Error('no sender in the trace has at least three heartbeats');
  return { ...worst, interval: about.interval, senders: links.length };
}

export interface ReaderTraceScore {
  /** The false positives: suspicions that a later heartbeat ended. */
  readonly alarms: readonly TimeSpan[];
  /**
   * The estimated mean detection time: the detector's mean timeout minus half an interval, because a crash
   * falls halfway between two heartbeats on average.
   */
  readonly noticed: Ms;
}

export function scoreReaderTrace(
  { link, interval, fresh, until }: ReaderTraceLink,
  detector: string,
  params: Record<string, unknown>,
): ReaderTraceScore {
  const definition = (detectors as Record<string, DetectorDefinition>)[detector]!;
  const parsed = definition.params.parse(params) as Record<string, unknown>;
  const create = () => definition.create(parsed, { interval });
  const { at, seq, sentAt } = fresh;
  const last = at.at(-1)!;
  const alarms = replaySuspicionSpans(link, fresh, create, until).filter((span) => span.until <= last);
  const instance = create();
  let timeoutSum = 0;
  for (let i = 0; i < at.length; i++) timeoutSum += instance.heartbeat(at[i]!, seq[i]!, sentAt[i]!) - at[i]!;
  return { alarms, noticed: timeoutSum / at.length - interval / 2 };
}
