/** Creates a candidate from a loaded detector. The site runs this code in a browser, so it loads no files. */

import type { Detector, DetectorContext, DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { listDurationParams } from '../../base/util/params.ts';
import { explainSchemaIssues, type ValidationProblem } from '../../base/util/problems.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { HOUR, parseDuration } from '../../base/util/units.ts';
import { formatCallLocation } from '../../base/util/user-frame.ts';
import type { ClockedDefinition } from '../clock/supply.ts';
import { DetectorRefusal } from '../monitors/refusal.ts';
import { OpinionTracker } from '../replay/opinion-tracker.ts';
import { findWrittenTime, measureCalmTimeout } from '../traits/timeout.ts';

export interface FoundDetector {
  readonly definition: DetectorDefinition;
  readonly file?: string;
}

/**
 * Creates a candidate. Reports the problem and returns undefined if the parameters are invalid or the
 * detector fails on regular heartbeats.
 */
export function createCandidate(
  { definition, file }: FoundDetector,
  label: string,
  written: Record<string, unknown>,
  interval: Ms,
  report: (problem: ValidationProblem) => void,
  smokeTest: typeof smokeTestDetector = smokeTestDetector,
): Candidate | undefined {
  const parsed = definition.params.safeParse(written);
  if (!parsed.success) {
    const durations = listDurationParams(definition.params);
    for (const problem of explainSchemaIssues(parsed.error.issues, definition.params, written)) {
      const name = String(problem.path[0]);
      const value = written[name];
      const isUnreadable =
        durations.has(name) && typeof value === 'string' && parseDuration(value) === undefined;
      const hint = isUnreadable ? '; a duration can also be "3.5 interval"' : '';
      report({ ...problem, message: `${problem.message}${hint}` });
    }
    return undefined;
  }
  const params = parsed.data as Record<string, unknown>;
  try {
    smokeTest(definition, params, interval);
  } catch (error) {
    if (error instanceof FlatlineError && error.code === 'interrupted') throw error;
    if (error instanceof DetectorRefusal) throw error.about(label, file);
    report({
      path: [],
      message: `${label} failed on a regular heartbeat: ${messageWithSourceLocation(error)}`,
    });
    return undefined;
  }
  const writtenTime = findWrittenTime(definition, params, (name) => name in written, interval);
  return {
    label,
    detector: definition.name,
    ...(file && { file }),
    params,
    ...writtenTime,
    ...(definition.monitor && { isMonitor: true }),
  };
}

/**
 * Feeds a detector a few regular heartbeats, so that a broken detector fails before the run and not during
 * it.
 */
export function smokeTestDetector(
  definition: DetectorDefinition,
  params: Record<string, unknown>,
  interval: Ms,
  context: DetectorContext = { interval },
): void {
  rejectIdleTimers(definition, params, interval);
  const create = (): Detector => {
    const detector = definition.create(params, context);
    if (typeof detector?.heartbeat === 'function') return detector;
    throw new TypeError(
      `the detector has no heartbeat() method${didYouMean('heartbeat', Object.keys(detector ?? {}))}`,
    );
  };
  const tracker = new OpinionTracker(create, () => undefined);
  // The start time is large, so that a returned timeout can be told apart from an absolute deadline.
  const start = 1000 * HOUR;
  let latest = Number.NEGATIVE_INFINITY;
  for (let seq = 0; seq < 20; seq++) {
    const at = start + seq * interval;
    tracker.heartbeat(at, seq, at);
    latest = Math.max(latest, tracker.deadline);
  }
  if (latest > 0 && latest < start / 2)
    throw new RangeError(
      `heartbeat() returned ${latest}, which looks like a timeout; return an absolute deadline, such as at + ${latest}`,
    );
}

/** Only a monitor's timers fire, so any other detector that relies on one never suspects. */
function rejectIdleTimers(
  definition: ClockedDefinition,
  params: Record<string, unknown>,
  interval: Ms,
): void {
  const timer = definition.findClockUse?.(params, { interval }).timer;
  if (!timer || Number.isFinite(measureCalmTimeout(definition, params, interval))) return;
  throw new DetectorRefusal(
    `the detector calls ${timer.name}()${formatCallLocation(timer.stack)}, and gives no deadline, because only the timers of a monitor fire`,
    'replace `create` or `level` with monitor(params, { suspect, trust }) { const mine = new Mine().on("down", suspect).on("up", trust); return { heartbeat: () => mine.heartbeat() }; } (docs/detectors.md)',
  );
}
