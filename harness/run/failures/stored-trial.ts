/** Shows any trial of a stored run: from its event log if that was kept, and otherwise from a replay. */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { TrialEvent } from '../../base/event-log.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { SequenceTimeline } from '../../base/result/failure.ts';
import { asClusterSystem, isInVirtualTime } from '../../base/subject.ts';
import { buildTrialTimeline } from '../../judge/failures/analyse.ts';
import { buildSummaryLog } from '../../judge/failures/summary-log.ts';
import { getEventLogPath, readEventLog } from '../../trace/programs/event-log/file.ts';
import { liveTrialFolder } from '../../trace/run-traces.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { TrialReplayer } from '../chaos/replayer.ts';

const NOT_KEPT_NOTE = 'To keep the event log of a live trial that passes, run it with --keep-logs.';
const CHANGED_NOTE =
  'A replay went differently, so the code has probably changed since the run. Run the scenario again.';

const REPLAY_NOTE =
  'This is a replay with the present code. Its connections and traffic are those of the run.';

interface StoredTrial {
  /** The run's directory. */
  readonly folder: string;
  /** The ID of the scenario. */
  readonly id: string;
  readonly candidates: readonly Candidate[];
  readonly trial: RecordedTrial;
}

/**
 * Falls back on the events in the trace, with a note that says why. Returns undefined for a live cluster, whose
 * trace has none.
 */
export async function loadTrialTimeline(
  { folder, id, candidates, trial }: StoredTrial,
  stop: AbortSignal,
): Promise<SequenceTimeline | undefined> {
  const kept = readEventLog(getEventLogPath(liveTrialFolder(folder, { id, candidates }, trial.plan)));
  if (kept) return buildTrialTimeline({ trial, log: kept });
  if (asClusterSystem(trial.plan.pattern)?.mode === 'live') return undefined;
  if (!isInVirtualTime(trial.plan.pattern)) return buildSummaryTimeline(trial, NOT_KEPT_NOTE);
  const { file } = trial.plan.pattern!;
  if (file !== undefined && !existsSync(file))
    return buildSummaryTimeline(trial, `The trial cannot be replayed, because ${file} no longer exists.`);
  const replayer = new TrialReplayer(stop);
  try {
    const replayed = await replayer.replayWithEventLog(trial.plan, false);
    return replayed && isSameTrial(trial, replayed.trial)
      ? withNote(buildTrialTimeline(replayed), REPLAY_NOTE)
      : buildSummaryTimeline(trial, CHANGED_NOTE);
  } finally {
    await replayer.close();
  }
}

function buildSummaryTimeline(trial: RecordedTrial, note: string): SequenceTimeline {
  return withNote(buildTrialTimeline({ trial, log: buildSummaryLog(trial) }), note);
}

function withNote(timeline: SequenceTimeline, note: string): SequenceTimeline {
  return { ...timeline, notes: [...timeline.notes, note] };
}

/** The kinds of events that a stored trace may lack. */
const LATER_EVENT_KINDS: readonly TrialEvent['kind'][] = [
  'beat',
  'opening-messages',
  'dropped-in-silence',
  'closed-first',
  'page-closed',
  'opaque-traffic',
  'standard-websocket',
  'websocket-closing',
  'pinged-on-offline',
  'browser-retried',
  'acted-after-close',
];

/** Compares no times, and no sizes if the simulation has warned that they vary, as with some certificates. */
function isSameTrial(a: RecordedTrial, b: RecordedTrial): boolean {
  const describeEvent = (event: TrialEvent): unknown =>
    event.kind === 'counts' ? [event.timers, event.messages] : event.kind;
  const isInAllVersions = ({ kind }: TrialEvent): boolean => !LATER_EVENT_KINDS.includes(kind);
  const describe = ({ end, product, observations, traffic }: RecordedTrial): unknown => [
    end.how,
    // A stored trace may have no events.
    a.product?.events && product?.events?.filter(isInAllVersions).map(describeEvent),
    observations.map(({ opinions }) => opinions[0]?.map(({ state }) => state)),
    Object.values(traffic).map(({ messages, bytes }) =>
      a.end.simulationWarnings ? messages : [messages, bytes],
    ),
  ];
  return isDeepStrictEqual(describe(a), describe(b));
}
