/** The inputs of loading a scenario: the overrides of flags and projects, and how they combine. */

import type { Ms } from '../../base/model.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import {
  type RequestedRealSystems,
  rejectOptionsIncompatibleWithRealSystems,
} from '../../judge/candidates/real-systems.ts';
import type { ParsedDetectors } from '../../judge/candidates/resolve.ts';
import type { SharedThresholds } from '../../judge/scoring/checks/checks.ts';
import type { ClusterCapabilities } from '../cluster/cluster.ts';
import { rejectIntervalWithSystems } from './interval-conflicts.ts';
import type { ParsedScenario } from './parse.ts';
import type { ScenarioInput } from './schema.ts';

/** What flags and projects can change about a scenario. */
export interface ScenarioOverrides extends UnreadInputOptions {
  readonly seed?: number | undefined;
  /** An offset that is added to the seed. Set only if the scenario runs with several seeds. */
  readonly seedStep?: number | undefined;
  readonly trials?: number | undefined;
  /** The time to score. The scenario gets as many trials as that takes. */
  readonly observe?: Ms | undefined;
  /** The maximum number of trials that run at the same time. */
  readonly jobs?: number | undefined;
  readonly detectors?: ParsedDetectors | undefined;
  /** The protocols to test, as names or as paths relative to the working directory. */
  readonly patterns?: readonly string[] | undefined;
  /** Heartbeat intervals that replace the scenario's own. The scenario is loaded once for each interval. */
  readonly interval?: readonly Ms[] | undefined;
  /** The entry of `interval` to load the scenario with (default: the first). */
  readonly currentInterval?: Ms | undefined;
  /** The false positives per link-hour that the best configuration may have. */
  readonly budget?: number | undefined;
  /** The real systems to start. */
  readonly systems?: RequestedRealSystems | undefined;
  /** The request timeouts of the clients that write to real systems. */
  readonly patience?: readonly Ms[] | undefined;
  /** A trace whose delays and losses the links replay, or a list of regions to spread the nodes over. */
  readonly network?: string | undefined;
  /** Thresholds that apply in addition to the scenario's own. */
  readonly imposed?: readonly SharedThresholds[] | undefined;
}

/** The project in which a scenario runs. */
export interface ProjectContext {
  readonly project?: string;
  /** The command-line flags that select the project and its config file. */
  readonly flags: readonly string[];
  /**
   * True if this live run repeats a scenario that was just simulated. The scenario's ID and title then get a
   * suffix.
   */
  readonly repeatsSimulated?: boolean;
  /** The project's overrides. Flags take precedence over them. */
  readonly own?: ScenarioOverrides;
}

/** The arguments of `loadScenario` and the parsed scenario, which all later steps of loading share. */
export interface ScenarioLoadRequest {
  readonly given: string | ScenarioInput;
  readonly capabilities: ClusterCapabilities;
  /** The overrides from the command line or the API alone. */
  readonly flags: ScenarioOverrides;
  readonly context: ProjectContext;
  /** The project's overrides, merged with `flags`. */
  readonly overrides: ScenarioOverrides;
  readonly parsed: ParsedScenario;
}

/**
 * Merges a project's overrides with flags, which take precedence. `trials` and `observe` both set the number
 * of trials, so a flag for either replaces both of the project's values.
 */
export function mergeOverrides(
  { trials, observe, ...project }: ScenarioOverrides = {},
  flags: ScenarioOverrides,
): ScenarioOverrides {
  const setFlags = Object.fromEntries(Object.entries(flags).filter(([, value]) => value !== undefined));
  const flagsSetTrialCount = 'trials' in setFlags || 'observe' in setFlags;
  return { ...project, ...(flagsSetTrialCount ? {} : { trials, observe }), ...setFlags };
}

/** Throws if an override needs a real system and has none, or cannot be combined with a real system. */
export async function rejectConflictingOverrides({
  capabilities,
  overrides,
  parsed,
}: ScenarioLoadRequest): Promise<void> {
  const { cluster } = capabilities;
  if (overrides.systems) {
    if (overrides.interval) rejectIntervalWithSystems(overrides.systems);
    await rejectOptionsIncompatibleWithRealSystems(overrides.systems, { ...overrides, cluster });
    return;
  }
  if (cluster === 'real') {
    const message = `${parsed.source.name} previously ran against a real system, so it needs --system`;
    throw new FlatlineError('missing-value', message, {
      fix: 'add the system, such as --system redis-sentinel',
    });
  }
  if (overrides.patience) {
    const message = 'a request timeout applies only to the clients of a real system';
    throw new FlatlineError('missing-value', message, {
      where: 'flag --patience',
      fix: 'add a system, such as --system redis-sentinel',
    });
  }
}
