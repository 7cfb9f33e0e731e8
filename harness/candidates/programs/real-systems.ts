/**
 * Resolves the real systems that a run starts. Each gives a row in the report, followed by a row for its
 * model if it has one.
 */

import { basename, resolve } from 'node:path';
import type {
  Candidate,
  ClusterSystemConfiguration,
  ConnectionMode,
  ConnectionSystemConfiguration,
  ModelConfiguration,
  MonitoringRole,
  RealSystemConfiguration,
  WrittenParams,
} from '../../base/model/candidate.ts';
import type { ClusterKind, Ms } from '../../base/model/cluster.ts';
import { STORED_INFINITY } from '../../base/programs/connection-setup.ts';
import { createSettingsNotice } from '../../base/programs/setup-notices.ts';
import { asClusterSystem, getPromise } from '../../base/subject.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { docsPagePath } from '../../base/util/host.ts';
import { formatProblemList } from '../../base/util/text.ts';
import { loadPattern } from '../../catalogue/patterns/load.ts';
import { formatConnectionFileWarnings } from '../../catalogue/systems/connection/slips.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type System } from '../../catalogue/systems/model/define.ts';
import { hasModel } from '../../catalogue/systems/model/missing.ts';
import { type LeadsGroup, listLeadsGroups } from '../../catalogue/systems/run/shared/leadership-scope.ts';
import { findLikelyStore } from '../../catalogue/systems/run/shared/likely-store.ts';
import { buildAllNodeProcesses } from '../../catalogue/systems/run/shared/processes.ts';
import { resolveStartableSystemSpec } from '../../catalogue/systems/run/shared/startable.ts';
import { listStores } from '../../catalogue/systems/run/shared/stores.ts';
import { expandSystemSweep } from '../../catalogue/systems/run/shared/sweep.ts';
import { describeUnknownKeys } from '../../catalogue/systems/run/shared/unknown-keys.ts';
import { loadSystemWithCurrentValues } from '../../catalogue/systems/settings/current.ts';
import {
  formatUsingDefaultsNotice,
  listSettingsFileNotices,
} from '../../catalogue/systems/settings/notices.ts';
import { formatConfigurationLabel } from '../loading/label.ts';
import { SYSTEM_MODEL_PREFIX } from '../loading/lineups.ts';
import { resolveCandidates } from '../loading/resolve.ts';
import {
  buildConnectionPattern,
  rejectIncompatibleSystems,
  rejectTooManyLiveClients,
} from './connection-systems.ts';
import { type ConfiguredSystem, formatModelAdvice, suggestModelSimulation } from './simulation-advice.ts';
import { estimateSystemTiming } from './system-timing.ts';

export const NOT_SIMULATED_MESSAGE = 'a real system cannot be simulated';

/** The real systems that the user requested with a flag, the config file or the API. */
export interface RequestedRealSystems {
  /** The systems as the user wrote them, such as `etcd` or the sweep `etcd:election-timeout=1s|2s`. */
  readonly written: readonly string[];
  /** The path of a settings file that applies to all the systems. Without it, their defaults are used. */
  readonly settings?: string | undefined;
  /** The directory against which paths to custom system files are resolved. */
  readonly folder: string;
  /** The flag or config key that named the systems, for error messages. */
  readonly where: string;
}

/**
 * Normalizes the requested systems, or returns undefined if there are none. Throws for a settings file
 * without a system.
 * @param folder Defaults to the working directory, which is right for flags and API calls.
 */
export function normalizeRequestedSystems({
  written,
  settings,
  folder = process.cwd(),
  where,
}: Pick<RequestedRealSystems, 'settings' | 'where'> & {
  readonly folder?: string;
  readonly written: string | readonly string[] | undefined;
}): RequestedRealSystems | undefined {
  if (written !== undefined) return { written: [written].flat(), settings, folder, where };
  if (settings === undefined) return undefined;
  throw new FlatlineError('missing-value', 'a settings file was given without a system', {
    where: settings,
    fix: 'add the system that the file configures, such as --system redis-sentinel',
  });
}

/**
 * Throws if real systems are combined with detectors or protocols, because a real system has its own failure
 * detection. Also throws if they are to be simulated, and one of them is not the user's own program.
 */
export async function rejectOptionsIncompatibleWithRealSystems(
  wanted: RequestedRealSystems,
  {
    cluster,
    detectors,
    patterns,
    ...reading
  }: UnreadInputOptions & {
    readonly cluster: ClusterKind;
    readonly detectors?: unknown;
    readonly patterns?: unknown;
  },
): Promise<void> {
  const { where, settings, folder } = wanted;
  if (cluster === 'simulated' && !(await areAllUserPrograms(wanted, reading)))
    throw new FlatlineError('conflicting-options', NOT_SIMULATED_MESSAGE, {
      where,
      fix: await suggestModelSimulation(expandSweeps(wanted), settings, { folder, reading }),
    });
  if (detectors || patterns)
    throw new FlatlineError('conflicting-options', 'a real system uses its own failure detection', {
      where,
      fix: `remove ${detectors ? 'the detectors' : 'the protocols'}, or run them without the system`,
    });
}

/** Whether all systems are the user's own programs. Their commands are checked once they are resolved. */
async function areAllUserPrograms(
  wanted: RequestedRealSystems,
  reading: UnreadInputOptions,
): Promise<boolean> {
  const { settings, folder } = wanted;
  for (const spec of expandSweeps(wanted)) {
    const { system: written } = resolveStartableSystemSpec(spec);
    const { name, system } = await loadSystemWithCurrentValues(written, settings, { folder, reading });
    const isCustomCluster = system.run !== undefined && systems[name] !== system;
    if (!system.connection && !isCustomCluster) return false;
  }
  return true;
}

/** The candidates and cluster requirements of the real systems in a run. */
export interface ResolvedRealSystems {
  readonly candidates: readonly Candidate[];
  /** One entry for each real system and each model. Each entry runs in separate trials. */
  readonly patterns: readonly (RealSystemConfiguration | ModelConfiguration)[];
  readonly configured: readonly ConfiguredSystem[];
  /** The systems that declare `leads`. `allowance` is undefined if nothing is known about their timing. */
  readonly electing: readonly {
    readonly label: string;
    readonly allowance: Ms | undefined;
    readonly hasModel: boolean;
    readonly groups: readonly LeadsGroup[];
  }[];
  readonly members: number;
  /** The title of the system that needs the most nodes. */
  readonly title: string;
  /** The longest worst-case failover time among the systems, as their models or settings suggest. */
  readonly slowest: Ms;
  /** The allowance of each system, or undefined if nothing is known about its timing. */
  readonly allowances: readonly (Ms | undefined)[];
  /**
   * The label of the system whose settings resolve relative durations, such as `3 interval`. By default, each
   * setting has its largest value among all systems.
   */
  readonly timedFor?: string;
  /** Warnings about the settings file. */
  readonly warnings: readonly string[];
  /** How to run the models in place of the systems. Undefined unless every system has a model. */
  readonly modelAdvice?: string | undefined;
}

/** Answers the open questions of a connection system, which the user has written as `spec`. */
export type ConnectionCalibrator = (
  system: ConnectionSystemConfiguration,
  spec: string,
) => Promise<ConnectionSystemConfiguration>;

export async function resolveRealSystems(
  wanted: RequestedRealSystems,
  reading: UnreadInputOptions = {},
  mode: ConnectionMode = 'live',
  calibrator?: ConnectionCalibrator,
): Promise<ResolvedRealSystems> {
  const resolved = await Promise.all(
    expandSweeps(wanted).map((text) => resolveRealSystem(text, wanted, reading, mode, calibrator)),
  );
  const labels = resolved.map(({ realSystem }) => realSystem.label);
  const duplicate = labels.find((label, i) => labels.indexOf(label) !== i);
  if (duplicate !== undefined)
    throw new FlatlineError('conflicting-options', `"${duplicate}" is listed twice`, { where: wanted.where });
  rejectIncompatibleSystems(
    resolved.map(({ realSystem }) => realSystem.pattern),
    wanted.where,
  );
  if (new Set(resolved.map(({ realSystem }) => asClusterSystem(realSystem.pattern)?.stores?.join())).size > 1)
    throw new FlatlineError('conflicting-options', 'systems with different `run.store` cannot share a run', {
      where: wanted.where,
      fix: 'run them one at a time',
    });
  const candidates = resolved.flatMap(({ realSystem, model }): Candidate[] =>
    model ? [realSystem, model] : [realSystem],
  );
  const models = resolved.flatMap(({ model }) => model ?? []);
  const members = Math.max(...resolved.map((system) => system.members));
  const configured = resolved.map((system) => system.configured);
  return {
    candidates,
    configured,
    electing: resolved
      .filter(({ configured: { system } }) => system.run?.leads?.length)
      .map(({ realSystem: { label, pattern }, slowest, configured: { system } }) => ({
        label,
        hasModel: hasModel(system),
        groups: listLeadsGroups(system.run!),
        allowance: slowest > 0 ? computeSystemAllowance(slowest, pattern.heartbeat.interval) : undefined,
      })),
    // The models come first, so that a run that is killed early still has their trials.
    patterns: [...models, ...resolved.map(({ realSystem }) => realSystem)].map(({ pattern }) => pattern),
    members,
    title: resolved.find((system) => system.members === members)!.title,
    slowest: Math.max(...resolved.map(({ slowest }) => slowest)),
    allowances: resolved.map(({ slowest, realSystem: { pattern } }) =>
      slowest > 0 ? computeSystemAllowance(slowest, pattern.heartbeat.interval) : undefined,
    ),
    warnings: resolved.flatMap(({ warnings }) => warnings),
    modelAdvice: models.length === resolved.length ? formatModelAdvice(configured) : undefined,
  };
}

function expandSweeps({ written, where }: RequestedRealSystems): string[] {
  return written.flatMap((spec) => expandSystemSweep(spec, where));
}

async function resolveRealSystem(
  text: string,
  { folder, settings }: RequestedRealSystems,
  reading: UnreadInputOptions,
  mode: ConnectionMode,
  calibrator: ConnectionCalibrator | undefined,
) {
  const { system: written, version } = resolveStartableSystemSpec(text);
  const current = await loadSystemWithCurrentValues(written, settings, { folder, reading });
  const { name, system, today: currentValues, settingsFile, values: given, strings } = current;
  const isBuiltIn = systems[name] === system;
  const file = isBuiltIn ? undefined : resolve(folder, written.replace(/:[^:=]+=.*$/, ''));
  const names = [...new Set([...(settingsFile?.set ?? []), ...Object.keys(given)])];
  const values = Object.fromEntries(names.map((setting) => [setting, currentValues[setting]!]));
  const writtenNumbers = Object.fromEntries(
    Object.entries(values).map(([setting, value]) => [setting, formatLabelValue(system, setting, value)]),
  );
  const writtenParams: WrittenParams = { ...writtenNumbers, ...strings };
  const label = formatConfigurationLabel(version === undefined ? name : `${name}@${version}`, writtenParams);
  const configured = { written, system, values: currentValues };
  const common = { configured, title: system.title, warnings: listSettingsFileNotices(settingsFile) };
  if (system.connection) {
    const params = { ...values, ...strings };
    const identity = { label, name, file: file!, params, writtenParams, mode };
    const described = buildConnectionPattern(identity, system.connection, currentValues);
    rejectTooManyLiveClients(described);
    const pattern = (await calibrator?.(described, text)) ?? described;
    const realSystem = { label, detector: name, params, pattern } satisfies Candidate;
    const members = 1 + system.connection.clients;
    // A periodic check can take a second period to find that a reply is missing.
    const slowest = 2 * getPromise(pattern);
    const slips = formatConnectionFileWarnings(basename(file!), system.connection.slips ?? [], names);
    const measured = pattern.setup?.measured && createSettingsNotice(pattern.setup);
    // If the settings could not be measured, the report warns of that.
    const settings = measured?.id === 'measured-settings' ? [`${label}: ${measured.message}`] : [];
    const warnings = [...common.warnings, ...slips, ...settings];
    return { ...common, warnings, realSystem, model: undefined, members, slowest };
  }
  const { run } = system;
  if (!run) throw notStartableError(name, system);
  if (run.stepsDown && !run.leads?.length)
    throw new FlatlineError('invalid-file', '`run.stepsDown` needs `run.leads`', {
      where: written,
      fix: 'add the patterns for the lines that announce a leader, such as leads: [/became leader/]',
    });
  const processes = buildAllNodeProcesses(system, currentValues);
  const slips = isBuiltIn ? [] : describeUnknownKeys(run, processes.flat());
  const mayLackStore = !isBuiltIn && run.stepsDown !== undefined && run.store === undefined;
  const likelyStore = mayLackStore ? findLikelyStore(processes) : undefined;
  const { interval, slowest } = estimateSystemTiming(system, currentValues);
  const hasAllowance = slowest > 0 && !(run.log ?? system.log)?.lacksTrust;
  const heartbeat = { interval, transport: system.transport ?? 'oneshot' } as const;
  const notice = formatUsingDefaultsNotice(settingsFile);
  const pattern: ClusterSystemConfiguration = {
    kind: 'cluster',
    label,
    name,
    ...(file !== undefined && { file }),
    params: values,
    writtenParams,
    counts: 'suspect',
    heartbeat,
    mode: mode === 'virtual' ? mode : 'live',
    hasClient: Boolean(run.client) && mode !== 'virtual',
    roles: listMonitoringRoles(run),
    announcesShutdown: Boolean(run.announcesShutdown),
    ...(run.store !== undefined && { stores: listStores(run) }),
    ...(likelyStore !== undefined && { likelyStore }),
    ...(!(run.log ?? system.log) && { lacksLog: true }),
    ...(hasAllowance && {
      allowance: { duration: computeSystemAllowance(slowest, interval), isEstimate: !hasModel(system) },
    }),
    ...(notice !== undefined && { defaultsNotice: notice }),
    ...(version !== undefined && { version }),
    ...(system.lossMitigations && { lossMitigations: system.lossMitigations }),
  };
  const realSystem = { label, detector: name, params: values, pattern } satisfies Candidate;
  return {
    ...common,
    warnings: [...common.warnings, ...slips.map((slip) => `warning: ${basename(file!)}: ${slip}`)],
    realSystem,
    model: hasModel(system)
      ? await buildModelCandidate(pattern, writtenParams, folder, run.members)
      : undefined,
    members: run.members,
    slowest,
  };
}

function listMonitoringRoles({ judges }: NonNullable<System['run']>): MonitoringRole[] {
  const roles: MonitoringRole[] = [];
  if (judges === 'leader' || judges === 'both') roles.push('leader');
  if (judges === 'one' || judges === 'both') roles.push('controller');
  return roles;
}

/**
 * Returns the time that a real system has to trust a recovered node again: twice its slowest failover, plus
 * five heartbeat intervals. The factor of 2 comes from Redis Cluster, which keeps a failure flag for two node
 * timeouts. Other systems readmit a node no more slowly than they replace it. The five intervals cover a
 * reconnect and a few heartbeats.
 */
function computeSystemAllowance(slowestFailover: Ms, interval: Ms): Ms {
  return 2 * slowestFailover + 5 * interval;
}

function formatLabelValue({ settings, connection }: System, name: string, value: number): string {
  if (connection && settings[name]!.boolean) return String(value !== 0);
  if (connection && value === STORED_INFINITY) return 'Infinity';
  return settings[name]!.unit === 'number' ? String(value) : formatDurationExact(value);
}

/**
 * Builds the candidate for a system's model. It is equivalent to `-d system:…` in a simulation of the same
 * scenario, with each node sending heartbeats to all others.
 */
async function buildModelCandidate(
  { label, name, file, heartbeat }: ClusterSystemConfiguration,
  settings: WrittenParams,
  folder: string,
  nodes: number,
): Promise<Candidate & { readonly pattern: ModelConfiguration }> {
  const use = file ?? name;
  const spec = { use: `${SYSTEM_MODEL_PREFIX}${use}`, with: { scale: 1, ...settings }, grid: {} };
  const { candidates, problems } = await resolveCandidates([spec], heartbeat.interval, folder, undefined, {
    nodes,
    isIntervalChosen: true,
  });
  if (problems.length > 0)
    throw new FlatlineError('invalid-value', formatProblemList(problems.map(({ message }) => message)), {
      where: 'flag --system',
    });
  const { scale: _, exchange: __, ...candidate } = candidates[0]!;
  const params = (await loadPattern({ name: 'push' })).params.parse({}) as ModelConfiguration['params'];
  return {
    ...candidate,
    label: candidate.label.replace(use, name),
    modelledSystem: name,
    modelOf: label,
    pattern: { kind: 'model', label: `model of ${label}`, name: 'push', params, heartbeat },
  };
}

function notStartableError(name: string, system: System): FlatlineError {
  const advice = formatModelAdvice([{ written: name, system, values: getDefaultSettingValues(system) }]);
  const startableNames = Object.keys(systems).filter((systemName) => systems[systemName]!.run);
  return new FlatlineError('unsupported', `flatline cannot start ${system.title}`, {
    where: 'flag --system',
    fix: `${advice}. flatline can start ${startableNames.join(', ')}. To add another system, see ${docsPagePath('custom-systems.md')}`,
  });
}
