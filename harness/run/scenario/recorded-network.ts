/** Plays a recording to a scenario: its links delay and lose at each moment what a recorded link did. */
import type { FaultSpec, Ms, ScenarioBody } from '../../base/model.ts';
import { median, sum } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { openTraces } from '../../trace/find.ts';
import { DEFAULT_OUT } from '../../trace/run-folder.ts';
import { type Observation, observationsIn } from '../../trace/trace.ts';
import { withoutPauses } from '../../trace/without-pauses.ts';

/** A recorded heartbeat. */
interface Sent {
  readonly sentAt: Ms;
  /** Until it arrived, or one that was sent later; Infinity if nothing did before the sender restarted. */
  readonly silence: Ms;
}

/**
 * The recording is longer than a trial. So its worst moment, the longest silence, falls into the middle of the first scored phase.
 * @param file whatever `flatline tune` takes
 */
export function onRecordedNetwork(body: ScenarioBody, file: string): ScenarioBody {
  const { warmup, phases, background } = body;
  const first = phases.findIndex(({ score }) => score);
  const phase = phases[first];
  // planning says what is wrong with this scenario
  if (!phase) return body;
  const lengths = phases.map((phase) => phase.for);
  const before = sum([warmup, ...lengths.slice(0, first)]);
  const end = sum([warmup, ...lengths]);
  const { sent, worst } = worstLink(file, phase.for / 2);
  const start = worst.sentAt + worst.silence / 2 - (before + phase.for / 2);
  return {
    ...body,
    description: `${body.description} The links replay ${file} around a gap of ${formatDuration(worst.silence)}.`,
    background: [...background, ...played(sent, start, end)],
  };
}

/** The recorded link with the longest silence that leaves half of the phase to normal heartbeats. */
function worstLink(file: string, most: Ms) {
  let found: { readonly sent: readonly Sent[]; readonly worst: Sent } | undefined;
  let shortest = Infinity;
  for (const trace of openTraces(file, DEFAULT_OUT).map(withoutPauses)) {
    if (trace.about.sendTimes === 'unknown')
      throw new FlatlineError('invalid-file', 'the trace has no send times', {
        where: file,
        fix: 'record the trace with flatline trace record, or import the output of ping',
      });
    for (const observation of observationsIn(trace)) {
      const sent = sentIn(observation);
      for (const one of sent) {
        if (one.silence <= most && one.silence > (found?.worst.silence ?? -1)) found = { sent, worst: one };
        shortest = Math.min(shortest, one.silence);
      }
    }
  }
  if (found) return found;
  if (shortest < Infinity)
    throw new FlatlineError(
      'invalid-file',
      `every heartbeat in the trace took at least ${formatDuration(shortest)} to arrive, but the longest delay that fits in this scenario is ${formatDuration(most)}`,
      {
        where: file,
        fix: 'check that the clocks of both machines are synchronized, or make the first scored phase longer',
      },
    );
  throw new FlatlineError('invalid-file', 'the trace has no heartbeats', { where: file });
}

/** In the order of sending. */
function sentIn({ heard, lost }: Observation): Sent[] {
  const { at, sentAt, incarnation } = heard;
  // a clock that is ahead, as in trace-delays.ts
  const ahead = sentAt.reduce((least, sent, i) => Math.min(least, at[i]! - sent), 0);
  const all = [
    ...Array.from(at, (arrival, i) => ({
      sentAt: sentAt[i]!,
      arrival: arrival - ahead,
      life: incarnation?.[i] ?? 0,
    })),
    ...Array.from(lost.sentAt, (sent) => ({ sentAt: sent, arrival: Infinity, life: undefined })),
    // duplicates: the first arrival counts for all
  ].sort((a, b) => a.sentAt - b.sentAt || b.arrival - a.arrival);
  let life = 0;
  const lives = all.map((one) => (life = one.life ?? life));
  let next = Infinity;
  return all
    .map((_, i) => all.length - 1 - i)
    .map((i) => {
      const { sentAt: sent, arrival } = all[i]!;
      // what was lost before a restart says nothing about the time until then
      if (lives[i] !== lives[i + 1]) next = Infinity;
      next = Math.min(next, arrival);
      return { sentAt: sent, silence: next - sent };
    })
    .reverse();
}

/** Between the observer and all others, as the recording was made. */
const LINKS = { from: 'senders', to: 'observers', ways: 'both' } as const;

/** The usual delay, and whenever nothing got through for longer, a delay until then. */
function played(sent: readonly Sent[], start: Ms, end: Ms): FaultSpec[] {
  const during = sent.filter(
    ({ sentAt, silence }) => sentAt >= start && sentAt < start + end && silence < Infinity,
  );
  const usual = Math.round(median(during.map(({ silence }) => silence)) ?? 0);
  const late = (at: Ms, length: Ms, delay: Ms): FaultSpec[] =>
    delay < 1 ? [] : [{ ...LINKS, fault: 'latency', delay, jitter: 0, at, for: length }];
  let passed = 0;
  return [
    ...late(0, end, usual),
    ...during.flatMap(({ sentAt, silence }, i) => {
      const before = during[i - 1]?.sentAt ?? sentAt;
      const more = silence - usual;
      // nobody knows when it began between two heartbeats
      const from = more > sentAt - before ? (before + sentAt) / 2 : sentAt;
      const at = Math.max(from - start, passed);
      passed = Math.max(passed, Math.min(sentAt + more - start, end));
      // whatever waits arrives when the fault ends
      return late(at, passed - at, Math.ceil(passed - at));
    }),
  ];
}
