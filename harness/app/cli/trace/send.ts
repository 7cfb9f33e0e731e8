import { hostname } from 'node:os';
import { Command } from '@commander-js/extra-typings';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { isPeerName } from '../../../operations/record/receiver.ts';
import { sendHeartbeats } from '../../../operations/record/send.ts';
import { parseDurationFlag, wholeNumberParser } from '../options.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';
import { DEFAULT_RECORDER_PORT } from './record.ts';

/** The largest payload of a UDP datagram over IPv4. */
const MAX_DATAGRAM_BYTES = 65_507;

export function sendCommand(terminal: Terminal) {
  return new Command('send')
    .description('Send heartbeats to `flatline trace record`')
    .argument('<host:port>', `address of the recorder (default port: ${DEFAULT_RECORDER_PORT})`)
    .option('--peer <name>', 'name under which the recorder lists this sender', hostname())
    .option('--interval <duration>', 'heartbeat interval (default: 100ms)', parseDurationFlag)
    .option('--udp', 'send UDP datagrams (default)')
    .option('--tcp', 'send over a persistent TCP connection, and reconnect if it breaks')
    .option(
      '--for <duration>',
      'stop after this long, such as 30s (default: run until Ctrl-C)',
      parseDurationFlag,
    )
    .option('--count <number>', 'stop after this many heartbeats (default: no limit)', wholeNumberParser(1))
    .option('--bytes <number>', 'minimum size of a heartbeat, in bytes', wholeNumberParser(1), 1)
    .option('--quiet', 'hide progress')
    .option('--json', 'print a summary as JSON')
    .action(async (target, { peer, interval, udp, tcp, count, bytes, quiet, json, for: length }) => {
      const { host, port } = parseAddress(target);
      if (udp && tcp)
        throw new FlatlineError('conflicting-options', '--udp and --tcp cannot be used together', {
          where: 'flags --udp and --tcp',
          fix: 'remove one of them',
        });
      if (!isPeerName(peer))
        throw new FlatlineError('invalid-value', `invalid peer name "${peer}"`, {
          where: 'flag --peer',
          fix: 'use at most 64 letters, digits and _.:@/%[]-',
        });
      if (bytes > MAX_DATAGRAM_BYTES)
        throw new FlatlineError('too-large', `a datagram cannot hold ${bytes} bytes`, {
          where: 'flag --bytes',
          fix: `use at most ${MAX_DATAGRAM_BYTES}`,
        });
      const transport = tcp ? 'tcp' : 'udp';
      const log = quiet ? () => undefined : terminal.log;
      const sent = await runInterruptibly({ env: terminal.env, log }, 'stopping', (stop) =>
        sendHeartbeats({
          host,
          port,
          transport,
          peer,
          interval: interval ?? 100,
          count: count ?? Number.POSITIVE_INFINITY,
          for: length ?? Number.POSITIVE_INFINITY,
          bytes,
          stop,
          say: log,
        }),
      );
      const parts = [
        `${sent.sent} heartbeats sent as ${peer} in ${formatDuration(sent.length)}`,
        sent.missed > 0 && `${sent.missed} skipped`,
        sent.unsent > 0 && `${sent.unsent} not sent: no connection`,
      ];
      const line = parts.filter(Boolean).join(', ');
      terminal.print(json ? JSON.stringify({ peer, transport, host, port, ...sent }) : line);
    });
}

/** Parses `host:port`, `[::1]:port`, or a host without a port, which gets the recorder's default port. */
function parseAddress(text: string): { host: string; port: number } {
  const [, ipv6Host, plainHost, port = String(DEFAULT_RECORDER_PORT)] =
    /^(?:\[([^\]]+)\]|([^:\s]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = ipv6Host ?? plainHost;
  if (host !== undefined && Number(port) > 0 && Number(port) < 65_536) return { host, port: Number(port) };
  throw new FlatlineError('invalid-value', `invalid address "${text}"`, {
    where: 'argument <host:port>',
    fix: 'use host:port, such as 127.0.0.1:7700 or [::1]:7700',
  });
}
