/** Real systems to run: the product itself is one row of a report, and what the model says of it is the next. */

import { resolve } from 'node:path';
import type { Candidate, ClusterKind, Ms, PatternUse } from '../../base/model.ts';
import type { Reading } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { shellQuoted } from '../../base/util/escape.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { guidePath } from '../../base/util/host.ts';
import { problemLines } from '../../base/util/text.ts';
import { loadPattern } from '../../catalogue/patterns/load.ts';
import { systems } from '../../catalogue/systems/index.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { atWorst, outlookOf } from '../../catalogue/systems/model/tolerance.ts';
import { firstProcesses } from '../../catalogue/systems/run/shared/processes.ts';
import { startable } from '../../catalogue/systems/run/shared/startable.ts';
import { systemToday } from '../../catalogue/systems/settings/current.ts';
import { defaultsNotice, settingsNotices } from '../../catalogue/systems/settings/notices.ts';
import { SYSTEM } from './lineups.ts';
import { resolveCandidates } from './resolve.ts';

/** Systems from a flag, the configuration or code. */
export interface WantedSystems {
  /** Such as `redis-sentinel:down-after-milliseconds=5000`. */
  readonly written: readonly string[];
  /** The path of a settings file, which holds for all of them (default: the default values). */
  readonly settings?: string | undefined;
  /** Files of systems are relative to it. */
  readonly folder: string;
  /** The flag, or the place in the configuration. */
  readonly where: string;
}

/** @param folder by default the working directory, as for flags and code */
export function wantedSystems({
  written,
  settings,
  folder = process.cwd(),
  where,
}: Pick<WantedSystems, 'settings' | 'where'> & {
  readonly folder?: string;
  readonly written: string | readonly string[] | undefined;
}): WantedSystems | undefined {
  if (written !== undefined) return { written: [written].flat(), settings, folder, where };
  if (settings === undefined) return undefined;
  throw new FlatlineError('missing-value', 'a settings file was given without a system', {
    where: settings,
    fix: 'add the system that the file configures, such as --system redis-sentinel',
  });
}

/** Products run in real time, and form opinions by themselves. */
export function rejectWithSystems(
  { where, written }: WantedSystems,
  {
    cluster,
    detectors,
    patterns,
  }: { readonly cluster: ClusterKind; readonly detectors?: unknown; readonly patterns?: unknown },
): void {
  if (cluster === 'simulated')
    throw new FlatlineError('conflicting-options', 'a real system cannot be simulated', {
      where,
      fix: `run its model instead: --simulate ${written.map((one) => `-d ${shellQuoted(SYSTEM + one)}`).join(' ')}`,
    });
  if (detectors || patterns)
    throw new FlatlineError('conflicting-options', 'a real system uses its own failure detection', {
      where,
      fix: `remove ${detectors ? 'the detectors' : 'the protocols'}, or run them without the system`,
    });
}

export interface Products {
  readonly candidates: readonly Candidate[];
  /** Each has trials of its own. */
  readonly patterns: readonly PatternUse[];
  readonly members: number;
  /** Of the system with the most members. */
  readonly title: string;
  /** Of the model of the slowest one: from a crash until another member has taken over. */
  readonly slowest: Ms;
  /** About the settings file. */
  readonly warnings: readonly string[];
}

export async function resolveProducts(wanted: WantedSystems, reading: Reading = {}): Promise<Products> {
  const all = await Promise.all(wanted.written.map((text) => productOf(text, wanted, reading)));
  const labels = all.map(({ product }) => product.label);
  const twice = labels.find((label, i) => labels.indexOf(label) !== i);
  if (twice !== undefined)
    throw new FlatlineError('conflicting-options', `"${twice}" is listed twice`, { where: wanted.where });
  const candidates = all.flatMap(({ product, model }) => [product, model]);
  const members = Math.max(...all.map(({ run }) => run.members));
  return {
    candidates,
    // a killed run has the trials of models, because they come first
    patterns: [...all.map(({ model }) => model), ...all.map(({ product }) => product)].map(
      ({ pattern }) => pattern!,
    ),
    members,
    title: all.find(({ run }) => run.members === members)!.title,
    slowest: Math.max(...all.map(({ slowest }) => slowest)),
    warnings: all.flatMap(({ warnings }) => warnings),
  };
}

async function productOf(text: string, { folder, settings }: WantedSystems, reading: Reading) {
  const { system: written, version } = startable(text);
  const own = await systemToday(written, settings, { folder, reading });
  const { name, system, today, settingsFile, values: given } = own;
  const { run } = system;
  if (!run) throw notStartable(name, system);
  firstProcesses(system, today);
  const isBuiltIn = systems[name] === system;
  const file = isBuiltIn ? undefined : resolve(folder, written.replace(/:[^:=]+=.*$/, ''));
  const names = [...new Set([...(settingsFile?.set ?? []), ...Object.keys(given)])];
  const values = Object.fromEntries(names.map((setting) => [setting, today[setting]!]));
  const shown = Object.entries(values).map(([setting, value]) => [
    setting,
    shownValue(system, setting, value),
  ]);
  const label = [
    version === undefined ? name : `${name}@${version}`,
    ...shown.map((pair) => pair.join('=')),
  ].join(' ');
  const { interval } = system.model(today);
  const slowest = atWorst((luck) => outlookOf(system, today).takeover(luck)) + (run.slower ?? 0);
  const heartbeat = { interval, transport: system.transport ?? 'oneshot' } as const;
  const notice = defaultsNotice(settingsFile);
  const pattern: PatternUse = {
    label,
    name,
    ...(file !== undefined && { file }),
    params: values,
    ...({ counts: 'suspect', isProduct: true, heartbeat } as const),
    ...(!(run.log ?? system.log)?.lacksTrust && { allowance: allowanceOfSystem(slowest, interval) }),
    ...(notice !== undefined && { defaultsNotice: notice }),
    ...(!run.client && { lacksClient: true as const }),
    ...(version !== undefined && { version }),
    ...((run.judges === 'leader' || run.judges === 'both') && { judgesLeader: true as const }),
    ...((run.judges === 'one' || run.judges === 'both') && { oneJudges: true as const }),
    ...(run.announcesShutdown && { announcesShutdown: true as const }),
  };
  const product: Candidate = { label, detector: name, params: values, pattern };
  return {
    product,
    warnings: settingsNotices(settingsFile),
    model: await modelOf(product, { name, file }, Object.fromEntries(shown), folder),
    run,
    title: system.title,
    slowest,
  };
}

/**
 * Redis Cluster keeps a failure for two node timeouts, and others take no longer to readmit a member than to replace it. The intervals
 * cover a reconnect and a few heartbeats.
 */
function allowanceOfSystem(slowestFailover: Ms, interval: Ms): Ms {
  return 2 * slowestFailover + 5 * interval;
}

function shownValue({ settings }: System, name: string, value: number): string {
  return settings[name]!.unit === 'number' ? String(value) : formatDurationExact(value);
}

/** The same as `-d system:…` in a simulation of the same scenario, where each member sends heartbeats to all others. */
async function modelOf(
  { label, pattern }: Candidate,
  { name, file }: Pick<PatternUse, 'name'> & { readonly file: string | undefined },
  settings: Record<string, string>,
  folder: string,
): Promise<Candidate> {
  const { heartbeat } = pattern!;
  const use = file ?? name;
  const spec = { use: `${SYSTEM}${use}`, with: { scale: 1, ...settings }, grid: {} };
  const { candidates, problems } = await resolveCandidates([spec], heartbeat!.interval, folder);
  if (problems.length > 0)
    throw new FlatlineError('invalid-value', problemLines(problems.map(({ message }) => message)), {
      where: 'flag --system',
    });
  const [candidate] = candidates as [Candidate];
  const params = (await loadPattern({ name: 'push' })).params.parse({}) as PatternUse['params'];
  return {
    ...candidate,
    label: candidate.label.replace(use, name),
    modelOf: label,
    pattern: { label: `model of ${label}`, name: 'push', params, heartbeat: heartbeat! },
  };
}

function notStartable(name: string, { title }: System): FlatlineError {
  const known = Object.keys(systems).filter((one) => systems[one]!.run);
  return new FlatlineError('unsupported', `flatline cannot start ${title}`, {
    where: 'flag --system',
    fix: `run its model instead: --simulate -d ${SYSTEM}${name}. flatline can start ${known.join(', ')}. To add another system, see ${guidePath('custom-systems.md')}`,
  });
}
