import { accessSync, constants, existsSync } from 'node:fs';
import { basename, dirname, extname } from 'node:path';
import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Ms } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { formatDuration, formatDurationExact } from '../../../base/util/format-time.ts';
import { flatlineVersion } from '../../../base/util/host.ts';
import { pluralize } from '../../../base/util/text.ts';
import { getDefaultSettingValues } from '../../../catalogue/systems/model/define.ts';
import { parseSystemSpec } from '../../../catalogue/systems/model/parse-spec.ts';
import { chooseRecordingInterval } from '../../../catalogue/systems/model/suggested-values.ts';
import { parseAllowedPeers } from '../../../operations/record/allowed-peers.ts';
import { recordHeartbeats } from '../../../operations/record/record.ts';
import type { RecordingSummary } from '../../../operations/record/recorder.ts';
import { UNFINISHED_SUFFIX } from '../../../trace/format.ts';
import { createTraceWriter, rejectOverwrite } from '../../../trace/write.ts';
import { parseDurationFlag } from '../options.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';

export const DEFAULT_RECORDER_PORT = 7700;
const ARRIVAL_CLOCK_NOTE = 'arrival times from the recorder’s monotonic clock';
const CLOCK_NOTES = {
  unknown: `${ARRIVAL_CLOCK_NOTE}; send times are unknown`,
  own: `${ARRIVAL_CLOCK_NOTE}; send times from each sender’s clock, shifted so that the first heartbeat after each start has zero delay`,
  shared: 'the monotonic clock of one host, shared by recorder and senders',
};
const HELP = `
Send one heartbeat per UDP datagram, or per line on a TCP connection:

  peer seq sent_ms        for example: db1 17 1203.441

The sequence number (seq) and the send time (sent_ms) are optional. A sender without a name is identified by its address
and port. If a sender's sequence numbers start over, flatline records a restart. flatline accepts a new sender as a peer
after three heartbeats with increasing sequence numbers. A sender without sequence numbers is accepted after ten heartbeats.

Heartbeats are saved continuously, so you can still read <file>.part if the recorder is killed. Unless you set --peers, any host that can reach
the port can send heartbeats. Change --host only on a trusted network. The guide has example senders.`;

export function recordCommand(terminal: Terminal) {
  return new Command('record')
    .description('Record heartbeats from your own services')
    .requiredOption('-o, --out <file>', 'trace file to write, such as prod.fltrace')
    .option(
      '--interval <duration>',
      "the senders' heartbeat interval, such as 100ms (required without --system)",
      parseDurationFlag,
    )
    .option(
      '--system <name>',
      'the system that you plan to tune with this trace, such as etcd; flatline then chooses a suitable --interval',
    )
    .option(
      '--udp <port>',
      `UDP port to listen on (default: UDP and TCP port ${DEFAULT_RECORDER_PORT})`,
      parsePortFlag,
    )
    .option('--tcp <port>', 'TCP port to listen on', parsePortFlag)
    .option('--host <address>', 'address to listen on', '127.0.0.1')
    .addOption(createPeersOption())
    .addOption(
      new Option(
        '--clock <kind>',
        "clock that the senders take their timestamps from: own if each sender has its own clock, shared if all use this host's monotonic clock",
      )
        .choices(['own', 'shared'])
        .default('own' as const),
    )
    .option(
      '--for <duration>',
      'stop after this long, such as 24h (default: run until Ctrl-C)',
      parseDurationFlag,
    )
    .option('--flush <duration>', 'how often to save to disk (default: 1s)', parseDurationFlag)
    .option('--force', 'replace an existing trace')
    .option('--quiet', 'hide progress')
    .option('--json', 'print a summary as JSON')
    .addHelpText('after', HELP)
    .action(
      async ({
        out,
        system,
        peers,
        udp,
        tcp,
        host,
        clock,
        flush,
        force,
        quiet,
        json,
        for: length,
        ...given
      }) => {
        const interval = await resolveIntervalFlag(system, given.interval);
        requireWritableTrace(out, force);
        const allowed = peers && parseAllowedPeers(peers);
        const usesDefaultPorts = udp === undefined && tcp === undefined;
        const ports = {
          host,
          udp: usesDefaultPorts ? DEFAULT_RECORDER_PORT : udp,
          tcp: usesDefaultPorts ? DEFAULT_RECORDER_PORT : tcp,
        };
        const log = quiet ? () => undefined : terminal.log;
        if (system !== undefined) {
          const every = formatDurationExact(interval);
          log(`send a heartbeat every ${every}, for example with flatline trace send --interval ${every}`);
        }
        const startedAt = Date.now();
        const surroundings = { env: terminal.env, log, outlivesTerminal: true } as const;
        const recorded = await runInterruptibly(surroundings, 'finishing the trace', (stop) =>
          recordHeartbeats({
            ports,
            allowed,
            interval,
            clock,
            for: length ?? Number.POSITIVE_INFINITY,
            flush: flush ?? 1000,
            stop,
            say: log,
            about: (sendTimes, places) => ({
              name: basename(out, extname(out)),
              startedAt,
              interval,
              sendTimes,
              clock: CLOCK_NOTES[sendTimes === 'unknown' ? sendTimes : clock],
              origin: `recorded by flatline ${flatlineVersion()} on ${places.join(' and ')}`,
            }),
            open: (about) => createTraceWriter(out, about, force),
          }),
        );
        if (!recorded) {
          throw new FlatlineError('nothing-recorded', 'no heartbeats were received from any peer', {
            fix: `check that your senders use this address${allowed ? ', are allowed by --peers,' : ''} and send at least three heartbeats (ten without sequence numbers)`,
          });
        }
        terminal.print(json ? JSON.stringify({ file: out, ...recorded }) : formatSummary(out, recorded));
      },
    );
}

/**
 * Returns the heartbeat interval to record at: `--interval`, or an interval that suits `--system`. Throws if
 * `--interval` is longer than the system's own interval, because `flatline tune` would later reject such a
 * trace.
 */
async function resolveIntervalFlag(systemSpec: string | undefined, given: Ms | undefined): Promise<Ms> {
  const where = 'flag --interval';
  if (systemSpec === undefined) {
    if (given !== undefined) return given;
    const fix = 'set the interval, such as --interval 1s, or name a system, such as --system akka';
    throw new FlatlineError('missing-value', 'no heartbeat interval given', { where, fix });
  }
  const { system, values } = await parseSystemSpec(systemSpec, process.cwd());
  const currentValues = { ...getDefaultSettingValues(system), ...values };
  const needed = chooseRecordingInterval(system, currentValues);
  const { interval, holder } = system.model(currentValues);
  const systemInterval = Math.min(interval, holder?.interval ?? interval);
  if (given === undefined || given <= systemInterval) return given ?? needed;
  throw new FlatlineError(
    'invalid-value',
    `${system.title} sends a heartbeat every ${formatDuration(systemInterval)}, which cannot be modelled from a trace with a ${formatDuration(given)} interval`,
    { where, fix: `use --interval ${formatDurationExact(needed)}` },
  );
}

/** Throws if the trace cannot be saved at `out`, so that the command fails before it starts listening. */
function requireWritableTrace(out: string, force: boolean | undefined): void {
  rejectOverwrite(out, force);
  const part = `${out}${UNFINISHED_SUFFIX}`;
  if (!force && existsSync(part)) {
    throw new FlatlineError(
      'file-exists',
      'this file belongs to another recorder, which was killed or is still running',
      {
        where: part,
        fix: 'rename the file to keep it, or replace it with --force',
      },
    );
  }
  try {
    accessSync(dirname(out), constants.W_OK);
  } catch (error) {
    throw new FlatlineError('write-failed', `cannot write the trace: ${getErrorMessage(error)}`, {
      where: out,
      fix: 'choose an existing, writable directory',
      cause: error,
    });
  }
}

export function createPeersOption() {
  return new Option(
    '--peers <file or network>',
    'accept heartbeats only from this network, such as 10.0.0.0/8, or from the names and networks listed in this file; repeatable (default: any sender)',
  ).argParser((text: string, before: string[] = []) => [...before, text]);
}

export function parsePortFlag(text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value < 65_536) return value;
  throw new InvalidArgumentError('Expected a port from 0 to 65535.');
}

function formatSummary(out: string, recorded: RecordingSummary): string {
  const { until, peers, foreign, ignored, strays, notAllowed } = recorded;
  const heard = sumBy(peers, (peer) => peer.heard);
  return [
    `${out}: ${heard} heartbeats from ${pluralize(peers.length, 'peer')} in ${formatDuration(until)}`,
    ...peers.map(({ peer, heard: received, lost, duplicates, restarts, clockJumps }) => {
      const more = [
        restarts > 0 && `${restarts} restarts`,
        duplicates > 0 && `${duplicates} duplicates ignored`,
        clockJumps > 0 && `${clockJumps} clock jumps`,
      ];
      return `  ${[`${peer}: ${received} received, ${lost} lost`, ...more.filter(Boolean)].join(', ')}`;
    }),
    ...(foreign > 0 ? [`  ${foreign} messages were not in the format "peer seq sent_ms"`] : []),
    ...(ignored > 0 ? [`  ${ignored} heartbeats ignored: too many peers`] : []),
    ...(notAllowed > 0 ? [`  ${notAllowed} heartbeats ignored: sender not allowed by --peers`] : []),
    ...(strays > 0
      ? [`  ${pluralize(strays, 'message')} from unknown senders ignored: too few heartbeats in sequence`]
      : []),
  ].join('\n');
}
