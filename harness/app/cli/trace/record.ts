import { accessSync, constants, existsSync } from 'node:fs';
import { basename, dirname, extname } from 'node:path';
import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Ms } from '../../../base/model.ts';
import { FlatlineError, messageOf } from '../../../base/util/errors.ts';
import { version } from '../../../base/util/host.ts';
import { exactDuration, formatDuration } from '../../../base/util/units.ts';
import { defaultsOf } from '../../../catalogue/systems/define.ts';
import { recordingInterval } from '../../../catalogue/systems/offers.ts';
import { systemAsWritten } from '../../../catalogue/systems/written.ts';
import { createTrace, PART, refuseOverwrite } from '../../../trace/index.ts';
import { allowedPeers, type RecordingSummary, recordHeartbeats } from '../../../trace/record/index.ts';
import { duration } from '../options.ts';
import { interruptible, type Terminal } from '../terminal.ts';

export const PORT = 7700;
const ARRIVALS = 'arrivals by the recorder’s monotonic clock';
const CLOCKS = {
  unknown: `${ARRIVALS}; send times are unknown`,
  own: `${ARRIVALS}; send times by each sender’s own clock, shifted so that the first heartbeat after each start has no delay`,
  shared: 'the monotonic clock of one host, for recorder and senders',
};
const HELP = `
Send one heartbeat per datagram, or per line of a TCP connection:

  peer seq sent_ms        for example: db1 17 1203.441

sent_ms and seq are optional. Without a peer name, the address and port of the sender are its name. A number that starts
again from the beginning counts as a restart. A sender is a peer once it has sent three heartbeats in order, or ten without numbers.

Heartbeats are saved as they arrive, so a recording that is killed can still be read (<file>.part). Any host that reaches
the port can send, unless --peers says who may: use --host only in networks that you trust. The guide has senders in Python and shell.`;

export function recordCommand(terminal: Terminal) {
  return new Command('record')
    .description('Record heartbeats from your own services')
    .requiredOption('-o, --out <file>', 'trace file to write, such as prod.fltrace')
    .option('--interval <duration>', 'heartbeat interval of the senders', duration)
    .option('--system <name>', 'record for the advice of flatline tune --system, which names the interval')
    .option('--udp <port>', `port for datagrams (default: ${PORT}, on UDP and TCP)`, port)
    .option('--tcp <port>', 'port for connections', port)
    .option('--host <address>', 'address to listen on', '127.0.0.1')
    .addOption(peersOption())
    .addOption(
      new Option(
        '--clock <kind>',
        'clock of sent_ms: own (each sender’s) or shared (the monotonic clock of this host)',
      )
        .choices(['own', 'shared'])
        .default('own' as const),
    )
    .option('--for <duration>', 'stop after this time', duration)
    .option('--flush <duration>', 'how often to save to disk (default: 1s)', duration)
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
        const interval = await intervalFor(system, given.interval);
        rejectExisting(out, force);
        const allowed = peers && allowedPeers(peers);
        const neither = udp === undefined && tcp === undefined;
        const ports = { host, udp: neither ? PORT : udp, tcp: neither ? PORT : tcp };
        const log = quiet ? () => undefined : terminal.log;
        if (system !== undefined) {
          const every = exactDuration(interval);
          log(`send a heartbeat every ${every}, as flatline trace send does with --interval ${every}`);
        }
        const startedAt = Date.now();
        const surroundings = { env: terminal.env, log, outlivesTerminal: true } as const;
        const recorded = await interruptible(surroundings, 'completing the trace', (stop) =>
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
              clock: CLOCKS[sendTimes === 'unknown' ? sendTimes : clock],
              origin: `recorded by flatline ${version()} on ${places.join(' and ')}`,
            }),
            open: (about) => createTrace(out, about, force),
          }),
        );
        if (!recorded) {
          throw new FlatlineError('nothing-recorded', 'no heartbeat of a peer arrived', {
            fix: `check that your senders use this address${allowed ? ', that --peers allows them,' : ''} and send at least three heartbeats, or ten without numbers`,
          });
        }
        terminal.print(json ? JSON.stringify({ file: out, ...recorded }) : summary(out, recorded));
      },
    );
}

/** Says before the recording starts if `flatline tune` would refuse it. */
async function intervalFor(written: string | undefined, given: Ms | undefined): Promise<Ms> {
  const where = 'flag --interval';
  if (written === undefined) {
    if (given !== undefined) return given;
    const fix =
      'add the time between heartbeats, such as --interval 1s, or name a system, such as --system akka';
    throw new FlatlineError('missing-value', 'recording needs the heartbeat interval', { where, fix });
  }
  const { system, values } = await systemAsWritten(written, process.cwd());
  const today = { ...defaultsOf(system), ...values };
  const needed = recordingInterval(system, today);
  const { interval, holder } = system.model(today);
  const own = Math.min(interval, holder?.interval ?? interval);
  if (given === undefined || given <= own) return given ?? needed;
  throw new FlatlineError(
    'invalid-value',
    `heartbeats of ${system.title} come every ${formatDuration(own)}, which a recording with one every ${formatDuration(given)} cannot show`,
    { where, fix: `use --interval ${exactDuration(needed)}` },
  );
}

/** Checks before listening that the trace can be saved. */
function rejectExisting(out: string, force: boolean | undefined): void {
  refuseOverwrite(out, force);
  const part = `${out}${PART}`;
  if (!force && existsSync(part)) {
    throw new FlatlineError('file-exists', 'another recording left this file, or is still running', {
      where: part,
      fix: 'rename the file to keep it, or replace it with --force',
    });
  }
  try {
    accessSync(dirname(out), constants.W_OK);
  } catch (error) {
    throw new FlatlineError('write-failed', `cannot write the trace: ${messageOf(error)}`, {
      where: out,
      fix: 'choose an existing folder that you can write to',
      cause: error,
    });
  }
}

export function peersOption() {
  return new Option(
    '--peers <file or network>',
    'who may send: a file of names and networks, or a network such as 10.0.0.0/8; repeatable (default: everybody)',
  ).argParser((text: string, before: string[] = []) => [...before, text]);
}

export function port(text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value < 65_536) return value;
  throw new InvalidArgumentError('Expected a port from 0 to 65535.');
}

function summary(out: string, recorded: RecordingSummary): string {
  const { until, peers, foreign, ignored, strays, notAllowed } = recorded;
  const heard = peers.reduce((sum, peer) => sum + peer.heard, 0);
  return [
    `${out}: ${heard} heartbeats of ${peers.length} ${peers.length === 1 ? 'peer' : 'peers'} in ${formatDuration(until)}`,
    ...peers.map(({ peer, heard: own, lost, duplicates, restarts, clockJumps }) => {
      const more = [
        restarts > 0 && `${restarts} restarts`,
        duplicates > 0 && `${duplicates} duplicates ignored`,
        clockJumps > 0 && `clock set ${clockJumps} times`,
      ];
      return `  ${[`${peer}: ${own} heard, ${lost} lost`, ...more.filter(Boolean)].join(', ')}`;
    }),
    ...(foreign > 0 ? [`  ${foreign} messages were not in the format "peer seq sent_ms"`] : []),
    ...(ignored > 0 ? [`  ${ignored} heartbeats ignored: too many peers`] : []),
    ...(notAllowed > 0 ? [`  ${notAllowed} heartbeats ignored: --peers does not allow their senders`] : []),
    ...(strays > 0
      ? [`  ${strays} stray ${strays === 1 ? 'message' : 'messages'} ignored: too few heartbeats in order`]
      : []),
  ].join('\n');
}
