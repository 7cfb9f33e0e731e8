/** Tells the user how long a live run will take, and which command is quicker. */
import { relative, resolve } from 'node:path';
import type { ConnectionSystemConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { formatDurationCoarse, formatDurationExact } from '../../../base/util/format-time.ts';
import { flatlineCommandPrefix } from '../../../base/util/host.ts';
import { MINUTE } from '../../../base/util/units.ts';

const MIN_LONG_RUN_MS: Ms = MINUTE;
/**
 * The shortest interval or timeout to suggest. A shorter one leaves too little room for the delays of a
 * shared host. A judgement call.
 */
const MIN_SHORTENED_SETTING_MS: Ms = 1000;

/** @param args the arguments of the command line, or none if they are unknown */
export function describeLongRun(
  wallTime: Ms,
  scenarios: readonly PlannedScenario[],
  args: readonly string[],
): string[] {
  // Live repeats need no estimate here, because `describeLiveRepeats` has already stated their length.
  if (wallTime < MIN_LONG_RUN_MS || scenarios.every(({ repeats }) => repeats !== undefined)) return [];
  const advice = args.length > 0 ? adviseQuickerRun(scenarios, args) : [];
  return [`estimated time: ${formatDurationCoarse(wallTime)}`, ...advice];
}

function adviseQuickerRun(scenarios: readonly PlannedScenario[], args: readonly string[]): string[] {
  // Do not suggest `--simulate` for a live run with thresholds: flatline already simulates it afterwards.
  if (scenarios.some(({ planTwin, checks }) => planTwin && checks.thresholds.length > 0)) return [];
  const patterns = scenarios.flatMap(({ candidates }) => candidates.flatMap(({ pattern }) => pattern ?? []));
  const connections = patterns.filter((pattern) => pattern.kind === 'connection');
  if (connections.some(({ commands }) => commands.length > 0)) {
    const isOneSystem = new Set(connections.map(({ label }) => label)).size === 1;
    return isOneSystem ? adviseShorterSettings(connections[0]!, args) : [];
  }
  const clusters = patterns.filter((pattern) => pattern.kind === 'cluster');
  if (clusters.some(({ file }) => file === undefined)) return [];
  const condition = clusters.length > 0 ? ', if the nodes run on Node.js' : '';
  // The suggested simulation omits the flags for live runs, and `--name`, which the live run has taken.
  const isOfLiveRun = (arg: string, i: number): boolean =>
    /^--(kernel-network|live|name)(=|$)/.test(arg) || args[i - 1] === '--name';
  const simulated = [...args.filter((arg, i) => !isOfLiveRun(arg, i)), '--simulate'];
  return [`A simulation is quicker${condition}:`, formatCommand(simulated)];
}

/** Suggests a shorter interval and timeout. Their ratio stays the same, because some bugs depend on it. */
function adviseShorterSettings(
  { file, heartbeat, timeout }: ConnectionSystemConfiguration,
  args: readonly string[],
): string[] {
  const factor = Math.floor(Math.min(heartbeat.interval, timeout) / MIN_SHORTENED_SETTING_MS);
  if (factor < 2) return [];
  const shorten = (time: Ms): string => formatDurationExact(Math.round(time / factor));
  const settings = [`interval=${shorten(heartbeat.interval)}`, `timeout=${shorten(timeout)}`];
  return [
    `If the program takes {interval} and {timeout}, this is up to ${factor} times as fast:`,
    formatCommand(overrideSettings(args, file, settings)),
  ];
}

function overrideSettings(args: readonly string[], file: string, settings: readonly string[]): string[] {
  for (const [i, arg] of args.entries()) {
    const [, flag = '', path = '', written] = /^(--system=)?(.+?)(?::(\w+=.*))?$/s.exec(arg) ?? [];
    if (resolve(path) !== file) continue;
    const others = written?.split(',').filter((setting) => !/^(interval|timeout)=/.test(setting)) ?? [];
    return args.with(i, `${flag}${path}:${[...others, ...settings].join(',')}`);
  }
  return [...args, '--system', `./${relative('.', file)}:${settings.join(',')}`];
}

function formatCommand(args: readonly string[]): string {
  return `  ${flatlineCommandPrefix()} ${args.map(quoteShellArgument).join(' ')}`;
}
