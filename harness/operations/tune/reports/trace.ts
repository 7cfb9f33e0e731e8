/** Describes a trace, for the reports of `flatline tune`. */
import { createTextBlock, type LabelledValue, type ReportBlock } from '../../../../reports/model.ts';
import { formatValueWithoutUnit } from '../../../../reports/wording/text.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDuration, formatDurationCoarse } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatThreeDigits } from '../../../base/util/units.ts';
import type { TraceCurves } from '../../../judge/tuning/result.ts';

type TraceSummary = Omit<TraceCurves, 'curves' | 'today'>;

/**
 * Says what an answer rests on, as in `wan: 2 h of 1 sender, a heartbeat every 100ms, longest gap 13 s`.
 * @param namesGap false if the summary has the longest gap of only a part of the trace
 */
export function describeRecording(
  { about, observedTime, senders, interval, longestSilence }: TraceSummary,
  namesGap = true,
): string {
  const gap = namesGap ? `, longest gap ${formatDurationCoarse(longestSilence)}` : '';
  return `${about.name}: ${formatDurationCoarse(observedTime / senders)} of ${pluralize(senders, 'sender')}, a heartbeat every ${formatDuration(interval)}${gap}`;
}

function describeTraceHeartbeats({ interval, every = 1, heard, lost, senders }: TraceSummary): string {
  const lostPercentage = lost > 0 ? ` (${formatValueWithoutUnit(lost / (heard + lost), 'share')})` : '';
  const downsamplingNote =
    every > 1
      ? `; 1 in ${formatThreeDigits(every)} was used, to match the system's longer heartbeat interval`
      : '';
  return `${pluralize(senders, 'sender')}, heartbeats every ${formatDuration(interval / every, { digits: 5 })}: ${heard} received, ${lost} lost${lostPercentage}${downsamplingNote}`;
}

/** The facts of the trace have the rest. */
const MAX_ORIGIN_CHARS = 120;

/** A page says beside its answer where a trace comes from, because it may be synthetic. */
export function buildOriginBlock({ about }: TraceSummary): ReportBlock {
  const { origin } = about;
  const start =
    origin.length > MAX_ORIGIN_CHARS ? `${origin.slice(0, MAX_ORIGIN_CHARS).replace(/ \S*$/, '')} …` : origin;
  return { ...createTextBlock(`Origin of the trace: ${start}`, 'aside'), more: true };
}

/** @param wholeTime the observed time of the whole trace, if the summary has only its first half */
export function listTraceFacts(trace: TraceSummary, wholeTime?: Ms): LabelledValue[] {
  const { file, about, observedTime, warmup, blocks } = trace;
  const after = warmup > 0 ? ` after a warm-up of ${pluralize(warmup, 'heartbeat')}` : '';
  const scored = `${formatDuration(observedTime)} of observed time${after}, in ${pluralize(blocks, 'block')}`;
  return [
    ['file', file],
    ['heartbeats', describeTraceHeartbeats(trace)],
    [
      'scored',
      wholeTime === undefined ? scored : `${formatDuration(wholeTime)} in all; its first half has ${scored}`,
    ],
    ['origin', about.origin],
    ...(about.licence ? [['licence', about.licence] as const] : []),
    ['clock', about.clock],
    ['send times', SEND_TIMES[about.sendTimes]],
  ];
}

const SEND_TIMES: Readonly<Record<TraceCurves['about']['sendTimes'], string>> = {
  stamped: 'recorded by the sender, on the same clock as the observer',
  scheduled: 'computed from the sender’s schedule',
  unknown: 'unknown; arrival times are used instead',
};
