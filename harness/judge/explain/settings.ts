/** Describes the configuration that `explain` analyses, and the alternatives that it is compared with. */

import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { IncidentCause } from '../../base/result/incident.ts';
import { formatDuration, formatDurationExact } from '../../base/util/format-time.ts';
import { toScenarioParamSyntax } from '../../base/util/params.ts';
import { splitLabelIntoNameAndParams } from '../../candidates/loading/label.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { parseSystemSettingValues } from '../../candidates/loading/systems.ts';
import type { ModelledDetectorSpec, SettingValues, System } from '../../catalogue/systems/model/define.ts';
import { retriesContinuously, selectLeaseHolder } from '../../catalogue/systems/model/lease-holder.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { scaleModelParams } from '../../catalogue/systems/model/modelled-detector.ts';
import { resolveSettingName } from '../../catalogue/systems/model/setting-names.ts';
import {
  loadCandidateNeighbours,
  loadSystemNeighbours,
  type WatchedConfiguration,
  type WatchedConfigurations,
} from '../tuning/neighbours.ts';

export interface ExplainedConfiguration {
  readonly kind: 'system' | 'detector';
  /** The display name of the system or detector, as in `Akka` or `phi`. */
  readonly title: string;
  /** The configuration in use, with the faster and slower alternatives that are worth trying. */
  readonly settings: WatchedConfigurations;
  /** Whether the system uses TCP, which retransmits lost heartbeats. */
  readonly repeats?: boolean;
  /** Whether this configuration has since been replaced by another. */
  readonly isPast?: boolean;
  /** The number of heartbeats after which the detector forgets a gap, if known. */
  readonly memory?: number | undefined;
  /**
   * Returns configurations that counter the cause of an incident with an additional parameter, such as
   * `pauseGuard` for a paused observer. Empty for a system, because a system accepts only its own settings.
   */
  against(cause: IncidentCause): WatchedConfiguration[];
}

export async function describeSystemToExplain(
  system: System,
  currentValues: SettingValues,
): Promise<ExplainedConfiguration> {
  const { settings } = await loadSystemNeighbours(system, currentValues, Number.POSITIVE_INFINITY);
  return {
    kind: 'system',
    title: system.title,
    settings,
    ...(system.transport === 'stream' && { repeats: true }),
    against: () => [],
  };
}

/**
 * Describes a detector or a row of a run for `explain`, together with its alternatives.
 * @param systemFile For the model of a user's system: the file that defines the system.
 */
export async function describeCandidateToExplain(
  candidate: Candidate,
  interval: Ms,
  systemFile?: string,
): Promise<ExplainedConfiguration> {
  const { modelledSystem } = candidate;
  if (modelledSystem !== undefined)
    return describeSystemRow(systemFile ?? modelledSystem, candidate, interval);
  const definition = await loadDetector(candidate);
  const memory = definition.memory?.(candidate.params);
  return {
    kind: 'detector',
    title: splitLabelIntoNameAndParams(candidate).name,
    settings: await loadCandidateNeighbours(candidate, interval, Number.POSITIVE_INFINITY),
    ...(memory !== undefined && Number.isFinite(memory) && { memory }),
    against: (cause) => listGenericRemedies(definition, candidate, cause, interval),
  };
}

/** Returns configurations that address the cause with a parameter that every detector accepts. */
function listGenericRemedies(
  definition: DetectorDefinition,
  { params }: Candidate,
  cause: IncidentCause,
  interval: Ms,
): WatchedConfiguration[] {
  const withParam = (name: string, value: string, shown = value): WatchedConfiguration[] => {
    const rawParams = { ...toScenarioParamSyntax(definition.params, params), [name]: value };
    const parsed = definition.params.safeParse(rawParams);
    if (params[name] !== undefined || !parsed.success) return [];
    return [
      {
        name: `${name} ${shown}`,
        isToday: false,
        create: (_, { phase = 0, roundTrip } = {}) =>
          definition.create(parsed.data, { interval, phase, roundTrip }),
      },
    ];
  };
  if (cause.what === 'observer paused') {
    const guard = Math.round(Math.min(interval, (cause.until - cause.from) / 2));
    return guard > 0 ? withParam('pauseGuard', formatDurationExact(guard), formatDuration(guard)) : [];
  }
  if (cause.what !== 'learned') return [];
  return [
    ...withParam('samples', 'skip-if-suspected'),
    ...withParam('maxTimeout', formatDurationExact(5 * interval), formatDuration(5 * interval)),
  ];
}

/**
 * Describes the model of a system in a run, whose times may be scaled to the scenario's heartbeat interval.
 */
async function describeSystemRow(
  nameOrFile: string,
  { writtenParams: settings = {}, holder, nodes, scale }: Candidate,
  interval: Ms,
): Promise<ExplainedConfiguration> {
  const { system } = await loadSystem(nameOrFile, process.cwd());
  // The row can also have parameters that every detector accepts, such as `pauseGuard`.
  const ofSystem = Object.entries(settings).filter(
    ([name]) => resolveSettingName(system, name) !== undefined,
  );
  const parsed = parseSystemSettingValues(system, Object.fromEntries(ofSystem));
  const currentValues = 'values' in parsed ? parsed.values : {};
  const cluster = nodes === undefined ? undefined : { nodes };
  const factor = scale ?? interval / system.model(currentValues, cluster).interval;
  const scaled: System = {
    ...system,
    model: (values) => {
      const model = system.model(values, cluster);
      const scaleDetector = (detector: ModelledDetectorSpec) => {
        const params = scaleModelParams(detector, scale ?? interval / model.interval);
        return { interval, use: detector.use, with: params as typeof model.with };
      };
      // A run that scored the lease holder has its false positives.
      const scored = holder && selectLeaseHolder(model, retriesContinuously(model));
      return { ...scaleDetector(model), ...(scored && { holder: scaleDetector(scored) }) };
    },
  };
  const shown = Number(factor.toPrecision(3));
  const explained = await describeSystemToExplain(scaled, currentValues);
  return shown === 1 ? explained : { ...explained, title: `${system.title} (all times × ${shown})` };
}
