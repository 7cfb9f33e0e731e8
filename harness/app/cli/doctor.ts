import { Command } from '@commander-js/extra-typings';
import { hasSignals, PAUSE_SIGNAL, RESUME_SIGNAL } from '../../base/platform/signals.ts';
import { EXIT_CODES, FlatlineError } from '../../base/util/errors.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { flatlineVersion, getMachineInfo } from '../../base/util/host.ts';
import type { HostTimingReport, LatencyPercentiles } from '../../run/cluster/live/self-test.ts';
import type { ToxiproxyLocation } from '../../run/cluster/live/toxiproxy/install.ts';
import { type ChecklistItem, formatChecklist } from './checklist.ts';
import { buildCommandsChecklistItem, describeCommandSupport } from './programs/doctor-commands.ts';
import { sandboxChecklistItem, sandboxStatusJson } from './programs/doctor-sandbox.ts';
import { runInterruptibly, type Terminal } from './terminal.ts';

export function doctorCommand(terminal: Terminal) {
  return new Command('doctor')
    .option(
      '--system <name>',
      'check whether this machine can start a real system, such as etcd, and show where its binary comes from',
    )
    .option('--install', 'with --system: install the binary if it is missing')
    .option('--json', 'print the result as JSON')
    .action(async ({ system, install, json }) => {
      if (system !== undefined) {
        const { checkSystemPrerequisites } = await import('./programs/doctor-system.ts');
        await checkSystemPrerequisites(terminal, { name: system, install, json });
      } else if (install)
        throw new FlatlineError('missing-value', '--install needs --system', {
          where: 'flag --install',
          fix: 'name the system to install, such as --system etcd',
        });
      else await examineMachine(terminal, json);
    });
}

async function examineMachine(terminal: Terminal, json: true | undefined): Promise<void> {
  const { measureHostTiming } = await import('../../run/cluster/live/self-test.ts');
  const { TOXIPROXY_VERSION } = await import('../../run/cluster/live/toxiproxy/install.ts');
  const { found, examination } = await runInterruptibly(terminal, 'stopping', async (stop) => {
    const toxiproxy = await findToxiproxy(terminal.working, stop);
    const usable = toxiproxy instanceof FlatlineError ? undefined : toxiproxy;
    return { found: toxiproxy, examination: await measureHostTiming(usable, stop) };
  });
  // Support for network namespaces is checked last, so that the check does not disturb the timing
  // measurements.
  const { checkSandboxSupport } = await import('../../run/programs/real/sandbox-problem.ts');
  const sandbox = await checkSandboxSupport();
  const { provisionWallClockLibrary } = await import(
    '../../run/programs/connection/command/wall-clock-library.ts'
  );
  const wallClock = await provisionWallClockLibrary();
  const commands = describeCommandSupport(wallClock, sandbox === undefined);
  const accuracy = estimateTimingAccuracy(examination);
  if (json) {
    const toxiproxy = found instanceof FlatlineError ? null : { version: TOXIPROXY_VERSION, ...found };
    const about = {
      flatline: flatlineVersion(),
      machine: getMachineInfo(),
      toxiproxy,
      ...examination,
      ...accuracy,
    };
    terminal.print(JSON.stringify({ ...about, sandbox: sandboxStatusJson(sandbox), commands }));
  } else {
    const features = [sandboxChecklistItem(sandbox), buildCommandsChecklistItem(commands, wallClock)];
    terminal.print(formatDoctorReport(TOXIPROXY_VERSION, found, examination, features));
  }
  if (!(found instanceof FlatlineError)) return;
  if (!json) terminal.fail(found);
  terminal.exitCode = EXIT_CODES.environment;
}

async function findToxiproxy(
  working: Terminal['working'],
  stop: AbortSignal,
): Promise<ToxiproxyLocation | FlatlineError> {
  const { provisionToxiproxy } = await import('../../run/cluster/live/toxiproxy/install.ts');
  try {
    return await provisionToxiproxy(working, stop);
  } catch (error) {
    if (error instanceof FlatlineError) return error;
    throw error;
  }
}

function formatDoctorReport(
  toxiproxyVersion: string,
  found: ToxiproxyLocation | FlatlineError,
  examination: HostTimingReport,
  features: readonly ChecklistItem[],
): string {
  const { cores, cpu, platform, node } = getMachineInfo();
  const { timerLateness, loopLag, loopback, proxied, change, ports } = examination;
  const isToxiproxyMissing = found instanceof FlatlineError;
  const busyHint = 'the machine is busy: stop other programs, or use --jobs 1 or --simulate';
  const items: readonly ChecklistItem[] = [
    {
      name: 'flatline',
      text: `${flatlineVersion()} on Node ${node}, ${platform}, ${cores} × ${escapeForTerminal(cpu)}`,
    },
    {
      name: 'network',
      text: isToxiproxyMissing
        ? `Toxiproxy ${toxiproxyVersion} not found`
        : `Toxiproxy ${toxiproxyVersion}, found via ${escapeForTerminal(found.origin)}`,
      problem: isToxiproxyMissing && 'see the error below',
    },
    {
      name: 'timers',
      text: `fire late by: ${formatSpread(timerLateness)}`,
      problem: timerLateness.p99 >= 10 && busyHint,
    },
    { name: 'event loop', text: `lag: ${formatSpread(loopLag)}`, problem: loopLag.p99 >= 10 && busyHint },
    {
      name: 'loopback',
      text: `round trip: ${formatSpread(loopback)}`,
      problem: loopback.p99 >= 10 && busyHint,
    },
    ...(proxied
      ? [
          {
            name: 'proxied',
            text: `round trip through Toxiproxy: ${formatSpread(proxied)}`,
            problem: proxied.p99 >= 10 && busyHint,
          },
        ]
      : []),
    ...(change
      ? [
          {
            name: 'faults',
            text: `time to take effect: ${formatSpread(change)}`,
            problem: change.p99 >= 20 && busyHint,
          },
        ]
      : []),
    {
      name: 'ports',
      text: `${ports.free} of ${ports.asked} sampled ports are free (range ${ports.first} to ${ports.last})`,
      problem:
        ports.free <= ports.asked / 2 &&
        'few trials can run in parallel: stop the programs that use these ports',
    },
    hasSignals()
      ? { name: 'pause', text: `processes can be paused with ${PAUSE_SIGNAL} and ${RESUME_SIGNAL}` }
      : {
          name: 'pause',
          text: 'Windows has no signal that pauses a process',
          problem: 'use --simulate for the pause fault',
        },
    ...features,
  ];
  const { errorMs, shortestInterval } = estimateTimingAccuracy(examination);
  return [
    formatChecklist(items),
    '',
    `Detection times are accurate to about ±${formatDurationSpaced(errorMs)} on this machine right now.`,
    `Use heartbeat intervals of ${formatDurationSpaced(shortestInterval)} or more, so that this error stays below 10% of the interval.`,
  ].join('\n');
}

function formatSpread({ p50, p99, max }: LatencyPercentiles): string {
  return `p50 ${formatDurationSpaced(p50)}, p99 ${formatDurationSpaced(p99)}, max ${formatDurationSpaced(max)}`;
}

/**
 * Estimates the error of a detection time on this machine, and the shortest heartbeat interval that keeps the
 * error within 10% of the interval. The error is the p99 timer lateness plus half the p99 round trip.
 */
function estimateTimingAccuracy({ timerLateness, proxied, loopback }: HostTimingReport) {
  const errorMs = timerLateness.p99 + (proxied ?? loopback).p99 / 2;
  const steps = [10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000];
  return { errorMs, shortestInterval: steps.find((step) => step >= 10 * errorMs) ?? 10_000 };
}
