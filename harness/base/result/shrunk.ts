/** A failure of a chaos search, reduced to a few faults. */
import type { TrialRule } from '../model/rules.ts';

/** A failure of a chaos search, reduced to a scenario that flatline has seen fail in the same way. */
export interface ShrunkFailure {
  /** The title of the scenario that found the failure. */
  readonly scenario: string;
  /** The label of the configuration that failed. */
  readonly row: string;
  /** The rule that was violated, or `error` if a program failed. */
  readonly rule: TrialRule['name'] | 'error';
  /** What happens in the reduced scenario. */
  readonly why: string;
  /** The trial that found the failure, counted from 1. */
  readonly trial: number;
  /** The number of faults in that trial. */
  readonly originalFaultCount: number;
  /** The remaining faults, as entries of `faults` in a scenario. */
  readonly faults: readonly Readonly<Record<string, unknown>>[];
  /** Set if the search ran out of replays, so that fewer faults may be enough. */
  readonly isPartial?: true;
  /** The text of the scenario file. */
  readonly yaml: string;
  /** The path of the scenario file, from the run's working directory. Absent if the run was not saved. */
  readonly file?: string;
  /** The command that replays the file in a simulation. Absent if the run was not saved. */
  readonly replay?: string;
  /** The command that replays the file live. Absent if the run was not saved, or if `whyNotLive` is set. */
  readonly replayLive?: string;
  /** Why a live run cannot deliver the faults. */
  readonly whyNotLive?: string;
}
