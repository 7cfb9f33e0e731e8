/** The forms in which a scenario reaches the loader. */
import type { Ms } from '../../base/model/cluster.ts';
import type { ParsedSourceFile } from '../../base/util/source-file.ts';
import type { ScenarioInput } from './schema.ts';

/** A name, a path, an object from code, or what the flags of a run describe. */
export type GivenScenario = string | ScenarioInput | ScenarioFromFlags;

export interface ScenarioFromFlags {
  readonly kind: 'from flags';
  readonly name: string;
  /** The scenario's content, whose problems point at the flags. */
  readonly source: ParsedSourceFile;
  /** The arguments that stand for the scenario in a command. */
  readonly args: readonly string[];
  /**
   * The arguments that simulate only the sample of the senders. Set if `args` with an explicit length would
   * simulate all senders.
   */
  readonly sampleArgs?: readonly string[];
  /** What flatline chose where the flags were silent, or could not be followed exactly. */
  readonly notices: readonly string[];
  /** Returns the same faults in a trial whose length suits another heartbeat interval. */
  timeFor(interval: Ms): ScenarioFromFlags;
}

export function isFromFlags(given: GivenScenario): given is ScenarioFromFlags {
  return typeof given === 'object' && 'kind' in given && given.kind === 'from flags';
}
