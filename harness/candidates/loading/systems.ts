/** Expands a system such as `system:akka` into the detector configurations that model it. */

import type { Candidate, LeaseHolder, WrittenParams } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { pickExchange } from '../../base/model/exchange.ts';
import { type ErrorDetails, getErrorMessage } from '../../base/util/errors.ts';
import { pluralize } from '../../base/util/text.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import {
  getDefaultSettingValues,
  listOtherConditions,
  type SettingValues,
  type System,
  type SystemDetectorModel,
} from '../../catalogue/systems/model/define.ts';
import { retriesContinuously, selectLeaseHolder } from '../../catalogue/systems/model/lease-holder.ts';
import { loadModelledSystemOrProblem } from '../../catalogue/systems/model/load.ts';
import {
  getModelDetectorDefinition,
  scaleModelParams,
} from '../../catalogue/systems/model/modelled-detector.ts';
import { resolveSettingName } from '../../catalogue/systems/model/setting-names.ts';
import { splitSizedName } from '../../catalogue/systems/model/sized.ts';
import { createFaultTolerancePredictor } from '../../catalogue/systems/model/tolerance.ts';
import { parseAndValidateValue } from '../../catalogue/systems/settings/check.ts';
import type { ObserverHosting } from '../observers/candidate.ts';
import { toWrittenParams } from './label.ts';
import { type CandidateSpec, expandParameterGrid, SYSTEM_MODEL_PREFIX } from './lineups.ts';

/** The system that a detector models, as the user wrote it. */
export interface WrittenSystem {
  /** The system's name or path, without `system:`. */
  readonly name: string;
  /**
   * The start of the model's label, with the factor by which its times are scaled, as in `system:akka ×0.1`.
   */
  readonly labelName: string;
  readonly settings: WrittenParams;
}

export interface SystemCandidate {
  /**
   * The detector entry as the user wrote it, without the values of the system's settings. Those values are
   * in `system`.
   */
  readonly written: CandidateSpec;
  readonly spec: CandidateSpec;
  readonly system: WrittenSystem;
  /** The names of all the system's settings, for error messages. */
  readonly settings: readonly string[];
  readonly model: ModelFields;
}

type ModelFields = Pick<
  Candidate,
  'interval' | 'exchange' | 'holder' | 'probe' | 'outageState' | 'assumes' | 'nodes' | 'scale' | 'scaledFrom'
>;

/** The run in which models take part. Outside a run, a model is scaled to the interval of the heartbeats at hand. */
export interface ModelRun {
  /** The number of nodes that the run monitors (default: the size that each system assumes). */
  readonly nodes?: number;
  /** The number of peers of each observer (default: no limit applies). */
  readonly peers?: number;
  /** Whether the user has asked to scale every model to the run's interval. */
  readonly scalesModels?: boolean | undefined;
  /** Whether the user has chosen the run's interval, which then applies to a model with `scale`. */
  readonly isIntervalChosen?: boolean;
  /** Set if monitors and observers can get trials of their own. Otherwise, each link replays an instance. */
  readonly hosting?: ObserverHosting | undefined;
}

interface SystemProblem {
  readonly message: string;
  readonly key?: string;
  readonly error?: ErrorDetails;
}

/** Returns one candidate spec for each combination of the system's settings. */
export async function expandSystemModelSpecs(
  spec: CandidateSpec,
  interval: Ms,
  folder: string,
  run?: ModelRun,
): Promise<SystemCandidate[] | SystemProblem> {
  const name = spec.use.slice(SYSTEM_MODEL_PREFIX.length);
  const found = await loadModelledSystemOrProblem(name, folder);
  if ('message' in found) {
    const { message, error } = found;
    return error.code === 'unknown-name' ? { message } : { message, error };
  }
  const { system } = found;
  const { scale, ...params } = spec.with;
  if (scale !== undefined && !(typeof scale === 'number' && scale > 0))
    return { message: `expected a number above 0, not "${String(scale)}"`, key: 'scale' };
  const { maxPeers = Infinity } = system;
  if (run?.peers !== undefined && run.peers > maxPeers)
    return {
      message: `the model ${spec.use} holds for up to ${pluralize(maxPeers, 'peer')}, not ${run.peers.toLocaleString('en')}; use fewer nodes, or test the timeout of a cluster of that size with -d fixed`,
    };
  const cluster = run?.nodes === undefined ? undefined : { nodes: run.nodes };
  const [settings, others] = splitSettingsFromParams(system, params);
  const [settingsGrid, othersGrid] = splitSettingsFromParams(system, spec.grid);
  const written = { ...spec, with: others, grid: othersGrid };
  const candidates: SystemCandidate[] = [];
  for (const combination of expandParameterGrid({ with: settings, grid: settingsGrid })) {
    const read = parseSystemSettingValues(system, combination);
    if ('message' in read) return read;
    const model = system.model(read.values, cluster);
    const isScaledToRun = scale === undefined && (!run || run.scalesModels === true);
    const factor = scale ?? (isScaledToRun ? interval / model.interval : 1);
    const hasOwnInterval = run && !isScaledToRun && (scale === undefined || !run.isIntervalChosen);
    const labelName = factor === 1 ? spec.use : `${spec.use} ×${scale ?? Number(factor.toPrecision(3))}`;
    const modelParams = { ...scaleModelParams(model, factor), ...others };
    const settingNames = Object.keys(system.settings);
    candidates.push({
      written,
      spec: { ...written, use: model.use, with: modelParams },
      system: { name, labelName, settings: toWrittenParams(combination) },
      settings: settingNames,
      model: {
        ...(hasOwnInterval && { interval: roundToMicroseconds(factor * model.interval) }),
        ...(run && describeModelInRun(system, model, factor)),
        ...(run && describeOutageState(system, read.values, factor)),
        ...(run && describeAssumptions(system, model, splitSizedName(name) ? undefined : run.nodes)),
        ...cluster,
        ...(scale !== undefined && { scale }),
        ...(isScaledToRun && factor !== 1 && { scaledFrom: model.interval }),
      },
    });
  }
  return candidates;
}

function describeModelInRun({ transport }: System, model: SystemDetectorModel, factor: number): ModelFields {
  const holder = createLeaseHolder(model, factor);
  const { probe, maxRoundTrip = Infinity } = model;
  return {
    exchange: { ...(transport && { transport }), ...pickExchange(model) },
    ...(holder && { holder }),
    ...(probe && {
      probe: {
        timeout: factor * probe.timeout,
        ...(probe.retryAfter !== undefined && { retryAfter: factor * probe.retryAfter }),
        maxRoundTrip: factor * Math.min(maxRoundTrip, probe.timeout),
        fatalRoundTrip: factor * probe.fatalRoundTrip,
      },
    }),
  };
}

function describeOutageState(system: System, values: SettingValues, factor: number): ModelFields {
  const state = listOtherConditions(system).find(({ isOutage }) => isOutage);
  // The run already has a state whose model is the assumed one.
  if (!state || JSON.stringify(state.system.model(values)) === JSON.stringify(system.model(values)))
    return {};
  const toleratedOutage = factor * createFaultTolerancePredictor(state.system, values).tolerates('outage');
  return { outageState: { when: state.when, toleratedOutage } };
}

/** @param nodes the size that the run gave the model, unless the model's name has one */
function describeAssumptions(
  { defaultNodes, conditions }: System,
  { probe }: SystemDetectorModel,
  nodes: number | undefined,
): ModelFields {
  const assumed = [
    ...(defaultNodes === undefined || nodes === undefined
      ? []
      : [`the cluster has ${pluralize(nodes, 'node')}`]),
    ...(conditions ? [conditions.assumed] : []),
    ...(probe ? ['gossip refutes a suspicion at once, unless the link is too slow for every probe'] : []),
  ];
  return assumed.length > 0 ? { assumes: assumed.join(' and ') } : {};
}

/** The heartbeats of a run are the renewals of the lease. */
function createLeaseHolder(model: SystemDetectorModel, factor: number): LeaseHolder | undefined {
  const retries = retriesContinuously(model);
  const selected = selectLeaseHolder(model, retries);
  if (!selected) return undefined;
  const { interval, final, renewals } = model.holder!;
  const params = getModelDetectorDefinition(selected).params.parse(scaleModelParams(selected, factor));
  return {
    detector: selected.use,
    params: params as LeaseHolder['params'],
    ...(final && { isFinal: true }),
    ...(retries && {
      retry: { interval: factor * interval, startsAfter: renewals ? 0 : factor * model.interval },
    }),
  };
}

/** Splits parameters into the system's settings and the parameters of the detector that models it. */
function splitSettingsFromParams<T>(
  system: System,
  params: Readonly<Record<string, T>>,
): [Record<string, T>, Record<string, T>] {
  const { settings = [], others = [] } = Object.groupBy(Object.entries(params), ([name]) =>
    resolveSettingName(system, name) === undefined ? 'others' : 'settings',
  );
  return [Object.fromEntries(settings), Object.fromEntries(others)];
}

/**
 * Parses setting values and fills in the system's defaults. Returns a problem if a value or the combination
 * is invalid.
 */
export function parseSystemSettingValues(
  system: System,
  written: Readonly<Record<string, unknown>>,
): { readonly values: SettingValues } | SystemProblem {
  const values: Record<string, number> = { ...getDefaultSettingValues(system) };
  for (const [key, value] of Object.entries(written)) {
    const name = resolveSettingName(system, key)!;
    try {
      values[name] = parseAndValidateValue(system, name, String(value), {
        code: 'invalid-value',
        where: name,
      });
    } catch (error) {
      return { message: getErrorMessage(error).replace(`${name} `, ''), key };
    }
  }
  const problem = system.problem?.(values);
  return problem === undefined ? { values } : { message: problem };
}
