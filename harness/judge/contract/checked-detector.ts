/** A detector that `flatline detectors check` runs, and the explanation of its exception or NaN. */
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { type DetectorDefinition, dropFamilyIfWrapped } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { toScenarioParamSyntax } from '../../base/util/params.ts';
import { pluralize } from '../../base/util/text.ts';
import {
  INFINITE_LEVEL_FIX,
  InfiniteLevelError,
  ProgramExitError,
} from '../../candidates/external/program-errors.ts';
import { isExternalProgram } from '../../candidates/loading/kinds.ts';
import { formatWrittenParams, toWrittenParams } from '../../candidates/loading/label.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { formatExactMs, type HeartbeatArrival, type ShortenedCheckLength } from './clause.ts';
import { formatHeartbeatInput } from './format-input.ts';
import { DetectorFailure, guardDetectorDefinition, isExternalDetectorError } from './guard.ts';
import { heartbeatsToSteps, ROUND_GAPS, shrinkFinding } from './shrink.ts';
import type { ClauseVerdict } from './verdicts.ts';

/** The rule that an exception or a NaN breaks. It is listed only if it is broken. */
export const NO_FAILURE_RULE = 'never throws an error or returns NaN';

/** The heartbeats that one search for a simpler input may use. A judgement call: a few seconds' worth. */
const MAX_SHRINK_HEARTBEATS = { inProcess: 2_000_000, external: 10_000 };
/** How often a program that has exited is started again in the search for a simpler input. */
const MAX_PROGRAM_RESTARTS = 12;

/** The verdict on a rule, with the additions that only the command has. */
export interface RuleVerdict extends ClauseVerdict {
  /** The probed heartbeat intervals at which the rule fails, although it holds at another. */
  readonly unfitIntervals?: readonly Ms[];
  /**
   * How far the rule's check got. Set if the rule held, but the limit on detector calls cut the check short.
   */
  readonly shortened?: ShortenedCheckLength;
  /** The violation of a rule that only warns. Such a rule is listed only if it is violated. */
  readonly warning?: NonNullable<ClauseVerdict['broken']>;
  /** The input that caused an exception or a NaN. */
  readonly input?: { readonly heartbeats: readonly HeartbeatArrival[]; readonly silence?: Ms | undefined };
}

export class CheckedDetector {
  readonly candidate: Candidate;
  /** The definition, whose detectors throw a `DetectorFailure` for an exception or a NaN. */
  readonly definition: DetectorDefinition;
  #exits = 0;

  static async load(candidate: Candidate): Promise<CheckedDetector> {
    return new CheckedDetector(candidate, await loadDetector(candidate));
  }

  constructor(candidate: Candidate, definition: DetectorDefinition) {
    this.candidate = candidate;
    const unwrapped = dropFamilyIfWrapped(definition, candidate.params, detectorWrappers);
    // An external program is checked without its default grid. It cannot declare the limits of a parameter,
    // so it may reject values of that grid.
    const ignoresGrid = definition.hasDefaultGrid && isExternalProgram(candidate.file);
    this.definition = guardDetectorDefinition(ignoresGrid ? { ...unwrapped, grid: () => ({}) } : unwrapped);
  }

  get maxShrinkHeartbeats(): number {
    return MAX_SHRINK_HEARTBEATS[isExternalProgram(this.candidate.file) ? 'external' : 'inProcess'];
  }

  /** Returns parameters as a user would write them, including the defaults. */
  describeParams(params: Record<string, unknown> = this.candidate.params): Record<string, string> {
    return toWrittenParams(toScenarioParamSyntax(this.definition.params, params));
  }

  /** Returns the broken rule for a failure, with the simplest input found that causes one. */
  explainFailure(failure: DetectorFailure): RuleVerdict {
    const simplest = this.#shrinkFailure(failure);
    const { params, heartbeats, heartbeatCount, silence } = simplest.input;
    const input = [
      heartbeatCount > heartbeats.length
        ? `${pluralize(heartbeatCount, 'heartbeat')} with jitter and losses`
        : formatHeartbeatInput(heartbeats),
    ];
    if (silence !== undefined) input.push(`then the level after a silence of ${formatExactMs(silence)}`);
    if (params !== this.candidate.params)
      input.push(`with ${formatWrittenParams(this.describeParams(params)).join(' ')}`);
    return {
      sentence: NO_FAILURE_RULE,
      broken: { what: `input: ${input.join(', ')}\n${simplest.message}`, fix: suggestFailureFix(simplest) },
      input: { heartbeats, silence },
    };
  }

  #shrinkFailure(failure: DetectorFailure): DetectorFailure {
    const { interval } = failure.input.context;
    const shrunk = shrinkFinding(failure, {
      interval,
      maxHeartbeats: this.maxShrinkHeartbeats,
      reproduce: (heartbeats) => this.#reproduce(failure, heartbeats, failure.input.silence),
    });
    const { silence } = shrunk.input;
    if (silence === undefined) return shrunk;
    const shorterSilences = ROUND_GAPS.map((intervals) => intervals * interval)
      .filter((shorter) => shorter < silence)
      .sort((a, b) => a - b);
    for (const shorter of shorterSilences) {
      const simpler = this.#reproduce(failure, shrunk.heartbeats, shorter);
      if (simpler) return simpler;
    }
    return shrunk;
  }

  /** Feeds heartbeats to a new instance, and returns its failure if that is of the same kind as `original`. */
  #reproduce(
    original: DetectorFailure,
    heartbeats: readonly HeartbeatArrival[],
    silence: Ms | undefined,
  ): DetectorFailure | undefined {
    if (this.#exits >= MAX_PROGRAM_RESTARTS) return undefined;
    try {
      const detector = this.definition.create(original.input.params, original.input.context);
      for (const { at, seq, sentAt } of heartbeats) detector.heartbeat(at, seq, sentAt);
      if (silence !== undefined) detector.suspicion?.((heartbeats.at(-1)?.at ?? 0) + silence);
      return undefined;
    } catch (error) {
      if (!(error instanceof DetectorFailure)) throw error;
      if (error.cause instanceof ProgramExitError) this.#exits++;
      // A program that was stopped for its silence fails in create(), whatever the heartbeats are.
      return error.kind === original.kind && error.input.heartbeatCount > 0 ? error : undefined;
    }
  }
}

function suggestFailureFix({ input, cause }: DetectorFailure): string {
  const { heartbeats, heartbeatCount, silence, context } = input;
  const lastGap = heartbeatsToSteps(heartbeats).at(-1)?.gap ?? 0;
  if (heartbeatCount === 0) return 'Create a detector for every value that the parameters accept.';
  if (cause instanceof InfiniteLevelError && (silence ?? 0) > 0) return INFINITE_LEVEL_FIX;
  if (silence !== undefined && silence > 0)
    return 'Return a level for a silence of any length. If a probability underflows to 0, return a large number.';
  if (lastGap > context.interval)
    return 'Accept a heartbeat after a gap of any length. Check for the logarithm of a probability that has underflowed to 0.';
  if (heartbeatCount === 1)
    return 'No gap is known after the first heartbeat. Start from the nominal interval, which the detector receives when it is created.';
  if (isExternalDetectorError(cause))
    return 'Respond to every request with one line, flush the output, and run until standard input closes. Check for a gap of 0, and for division by 0.';
  return 'Return a number for this input. Check for a gap of 0, for division by 0, and for the square root of a variance that rounding made negative.';
}
