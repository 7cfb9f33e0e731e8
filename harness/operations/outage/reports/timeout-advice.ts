/**
 * Relates the detection time of a measured outage to the system's timeout. flatline does not read the timeout
 * from the cluster, so the text says when it is an assumption, and when the measurement contradicts it.
 */

import { createTextBlock, type ReportBlock } from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationSpaced, formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import type { DetectionTimeSetting } from '../../tune/judge/detection-setting.ts';
import type { OutageResult } from '../judge/result.ts';

type OutageSystem = NonNullable<OutageResult['system']>;

/**
 * A faster detection is called immediate. A judgement call: a closed socket is noticed within a round trip and
 * the delay of a log line, and hardly any cluster has a timeout this short.
 */
const MAX_IMMEDIATE_DETECTION_MS: Ms = 250;
/**
 * A detection contradicts a timeout if it is outside the model's range by this factor. A judgement call, which
 * allows for late timers and log lines.
 */
const MODEL_RANGE_MARGIN = 1.25;
/** A detection may also exceed the model's range by this much, because logs arrive late. A judgement call. */
const MAX_LOG_DELAY_MS: Ms = 1000;
/** Detection is not the bottleneck if it takes less than this fraction of the downtime. A judgement call. */
const MIN_BOTTLENECK_FRACTION = 0.3;

/**
 * @param detectedAfter The time from the start of the outage until the log showed a suspicion.
 * @param downtime The write downtime of the same trial.
 */
export function buildTimeoutAdvice(system: OutageSystem, detectedAfter: Ms, downtime: Ms): ReportBlock[] {
  const { name, setting, flags = `--system ${name}` } = system;
  if (!setting) return [];
  const isAssumed = setting.isAssumed ?? !mayHaveGivenValue(system, setting);
  const value = formatValue(setting, setting.value);
  const subject = `${setting.name} (${isAssumed ? `assuming the default, ${value}` : value})`;
  const mismatch = describeMismatch(setting, isAssumed, detectedAfter);
  const hints = isAssumed
    ? [`To use your cluster’s value, pass --system ${name}:${setting.name}=<value> or --settings <file>.`]
    : [];
  let finding: string;
  if (detectedAfter < Math.min(MAX_IMMEDIATE_DETECTION_MS, setting.noticed / 2)) {
    finding = `The fault was detected immediately, as happens when a process closes its sockets. With ${subject}, a host failure would be detected after about ${formatMeasuredSeconds(setting.noticed)}.`;
  } else if (mismatch !== undefined) {
    finding = mismatch;
  } else if (detectedAfter / downtime < MIN_BOTTLENECK_FRACTION) {
    return [
      createTextBlock(
        `Detection is not the bottleneck: ${formatMeasuredSeconds(downtime - detectedAfter)} of the ${formatMeasuredSeconds(downtime)} downtime came after detection, and ${setting.name} does not affect that part.`,
      ),
    ];
  } else {
    const share = `${formatMeasuredSeconds(Math.min(detectedAfter, downtime))} of the ${formatMeasuredSeconds(downtime)}`;
    finding = `${subject} accounts for ${share} downtime. A lower value can save at most that much.${predictDowntime(setting, detectedAfter, downtime)}`;
    if (setting.shorter)
      hints.push(`To see how many false positives a lower value would cause, run: flatline tune ${flags}`);
  }
  return [createTextBlock(finding), ...hints.map((hint) => createTextBlock(hint, 'aside'))];
}

/** Infers from the flags where a value came from, for a measurement that does not record it. */
function mayHaveGivenValue(
  { flags = '', defaultsNotice }: OutageSystem,
  { name }: DetectionTimeSetting,
): boolean {
  return flags.includes(`${name}=`) || (flags.includes('--settings') && defaultsNotice === undefined);
}

function formatValue({ isUnitless }: DetectionTimeSetting, value: number): string {
  return isUnitless ? String(value) : formatDurationSpaced(value);
}

/** Returns undefined if the model can detect a fault after this time with the setting's value. */
function describeMismatch(
  setting: DetectionTimeSetting,
  isAssumed: boolean,
  detectedAfter: Ms,
): string | undefined {
  const { name, noticed, range = { min: 0.75 * noticed, max: 2 * noticed } } = setting;
  const isEarly = detectedAfter < range.min / MODEL_RANGE_MARGIN;
  const isLate = detectedAfter > range.max * MODEL_RANGE_MARGIN + MAX_LOG_DELAY_MS;
  if (!isEarly && !isLate) return undefined;
  const value = formatValue(setting, setting.value);
  const premise = isAssumed ? `Assuming the default ${name} of ${value}` : `With ${name} at ${value}`;
  const conclusion = isEarly
    ? 'Your cluster seems to use a lower value, or it detected the fault without this timeout.'
    : 'Your cluster seems to use a higher value, or something else delayed the detection or its log line.';
  return `${premise}, a host failure would be detected after about ${formatMeasuredSeconds(noticed)}, but this fault was detected after ${formatMeasuredSeconds(detectedAfter)}. ${conclusion}`;
}

/**
 * Predicts the downtime with the next shorter value: the model's typical detection time, plus the measured
 * time after detection. Subtracting the typical gain from a lucky trial could give less than the timeout.
 */
function predictDowntime(setting: DetectionTimeSetting, detectedAfter: Ms, downtime: Ms): string {
  const { shorter, noticed } = setting;
  if (!shorter) return '';
  const predicted = noticed - shorter.saves + Math.max(0, downtime - detectedAfter);
  // This trial was luckier than a typical one with the shorter value, so it shows no gain.
  if (predicted >= downtime) return '';
  return ` With ${formatValue(setting, shorter.value)}, the model predicts a downtime of about ${formatMeasuredSeconds(predicted)}.`;
}
