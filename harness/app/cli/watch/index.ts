/**
 * `flatline watch`: receives heartbeats in production, warns before a peer is suspected, and records all
 * heartbeats.
 */

import { Command, Option } from '@commander-js/extra-typings';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import { DAY } from '../../../base/util/units.ts';
import { listSettingsFileNotices } from '../../../catalogue/systems/settings/notices.ts';
import { STDIN_DISPLAY_NAME } from '../../../operations/import/lines.ts';
import { parseAllowedPeers } from '../../../operations/record/allowed-peers.ts';
import { followFileOrPipe, followStandardInput } from '../../../operations/record/follow.ts';
import { receiveHeartbeats } from '../../../operations/record/hear.ts';
import { listenForHeartbeats, type OnHeartbeat } from '../../../operations/record/receiver.ts';
import { describeSettingsSource } from '../../../operations/tune/reports/settings-file.ts';
import { LOCK_RENEWAL_INTERVAL_MS, WatchFolderLock } from '../../../operations/watch/judge/lock.ts';
import { loadPreviousWatch } from '../../../operations/watch/judge/recall.ts';
import { WatchSession } from '../../../operations/watch/judge/session.ts';
import type { WatchListener } from '../../../operations/watch/judge/watch.ts';
import { HeartbeatFileInput } from '../../../operations/watch/judge/watched-file.ts';
import { formatEventLine, formatStillSuspectedLine } from '../../../operations/watch/reports/words.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { isWatchFolder } from '../../../trace/watch/daily-traces.ts';
import { deleteOldEvents, serializeWatchEvent } from '../../../trace/watch/events.ts';
import { resolveCurrentConfiguration } from '../../api/setting-in-use.ts';
import {
  IGNORE_UNREAD_FLAG_HELP,
  parseByteSizeFlag,
  parseDurationFlag,
  rejectConflictingFlags,
  USE_DEFAULTS_FLAG_HELP,
} from '../options.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';
import { createPeersOption, DEFAULT_RECORDER_PORT, parsePortFlag } from '../trace/record.ts';
import { DiskFullTolerantTerminal } from './patient-terminal.ts';
import { createMetricsEndpoint } from './serve-metrics.ts';
import { supportsFullScreen } from './view.ts';
import { WatchSessionView } from './watched-session.ts';

const DEFAULT_FLUSH_INTERVAL_MS = 10_000;

const HELP = `
Input
  a file or pipe   Follow the heartbeats in it, or the log of the --system
  -                Do the same with standard input
  directories      Show what other watch processes record in these directories

Examples
  Watch services that send heartbeats (see flatline trace record --help):
    flatline watch --system akka --settings application.conf

  Watch Kubernetes nodes:
    kubectl get lease -n kube-node-lease -w -o json |
      flatline watch --system kubernetes:node -

  Ping two hosts, and see what a 5 s timeout would do:
    flatline watch -d fixed:timeout=5s <(ping db1) <(ping db2)

  Combine the recordings of three flatline watch processes in one view:
    flatline watch n1/.flatline/watch n2/.flatline/watch n3/.flatline/watch

  Check whether Akka’s log reports peers as down when flatline predicts it:
    flatline watch --system akka --settings application.conf --udp 7700 akka.log`;

export function watchCommand(terminal: Terminal) {
  return new Command('watch')
    .argument(
      '[file...]',
      'where to read from (see Input below). If you pass no file, flatline listens for heartbeats on the network',
    )
    .option('--system <name>', 'the system that you run, such as akka (see: flatline list systems)')
    .option(
      '--settings <file>',
      "settings file of the system named by --system (default: the system's defaults)",
    )
    .option('--ignore-unread', IGNORE_UNREAD_FLAG_HELP)
    .option('--use-defaults', USE_DEFAULTS_FLAG_HELP)
    .option(
      '-d, --detector <spec>',
      'the detector that you use now, such as fixed:timeout=5s; an alternative to --system',
    )
    .option(
      '--interval <duration>',
      'with --detector: the heartbeat interval (default: 1s)',
      parseDurationFlag,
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
        'clock that the senders take their timestamps from: own if each sender has its own clock, shared if all use this host’s monotonic clock',
      )
        .choices(['own', 'shared'])
        .default('own' as const),
    )
    .option('-o, --out <directory>', 'directory to record to', '.flatline/watch')
    .option('--keep <duration>', 'delete traces older than this (default: 30d)', parseDurationFlag)
    .option(
      '--most <size>',
      'delete the oldest traces when the total exceeds this size (default: 1GB)',
      parseByteSizeFlag,
    )
    .option(
      '--forget <duration>',
      'stop watching a peer that has been silent for this long (default: 1d)',
      parseDurationFlag,
    )
    .option('--flush <duration>', 'how often to save to disk (default: 10s)', parseDurationFlag)
    .option(
      '--metrics <port>',
      'serve Prometheus metrics on this port, such as 9464 (default: off)',
      parsePortFlag,
    )
    .option('--metrics-host <address>', 'address to serve metrics on (default: 127.0.0.1)')
    .option('--json', 'print events as JSON, one per line')
    .addHelpText('after', HELP)
    .action(async (files, { udp, tcp, host, clock: senderClock, out, flush, json, peers, ...flags }) => {
      const { keep = 30 * DAY, most = 1e9, forget = DAY } = flags;
      if (files.length > 0 && files.every(isWatchFolder)) {
        const { metrics, metricsHost, keep, most, forget } = flags;
        const recorderFlags = {
          udp,
          tcp,
          peers,
          metrics,
          'metrics-host': metricsHost,
          keep,
          most,
          forget,
          flush,
        };
        rejectConflictingFlags(recorderFlags, 'directories of other watches');
        const { followWatchFolders } = await import('./recordings.ts');
        await followWatchFolders(files, { ...flags, json }, terminal);
        return;
      }
      const inUse = await resolveCurrentConfiguration(flags);
      const { interval, system, settingsFile } = inUse;
      for (const line of listSettingsFileNotices(settingsFile)) terminal.log(line);
      if (system)
        terminal.log(
          describeSettingsSource(
            { today: system.today, ...(settingsFile && { settingsFile }) },
            system.system,
          ),
        );
      const metrics = await createMetricsEndpoint(flags, interval);
      const screen =
        supportsFullScreen(terminal) && !json ? new WatchSessionView(terminal, out, Date.now()) : undefined;
      const usesDefaultPorts = udp === undefined && tcp === undefined && files.length === 0;
      const ports = {
        host,
        udp: usesDefaultPorts ? DEFAULT_RECORDER_PORT : udp,
        tcp: usesDefaultPorts ? DEFAULT_RECORDER_PORT : tcp,
      };
      const hasPorts = ports.udp !== undefined || ports.tcp !== undefined;
      if (!hasPorts) rejectConflictingFlags({ peers }, 'file input without --udp or --tcp');
      const allowed = peers && parseAllowedPeers(peers);
      const output = new DiskFullTolerantTerminal(terminal);

      // The screen, the event lines and the Prometheus metrics all receive events as listeners.
      const listeners: WatchListener[] = [
        screen ?? {
          event: (event) => output.print(json ? serializeWatchEvent(event) : formatEventLine(event)),
        },
        ...(metrics ? [metrics.listener] : []),
      ];

      const date = Date.now();
      const lock = new WatchFolderLock(out, date);
      deleteOldEvents(out, date);
      const earlier = loadPreviousWatch(out, date, forget);
      // `Date.now()` is read again, because restoring the state of the earlier watch can take seconds.
      const clock = LiveClock.fromNow(Date.now() - earlier.startedAt);
      const now = (): number => clock.now();
      const session = new WatchSession(
        {
          ...inUse,
          forget,
          clock: senderClock,
          origin: clock.origin,
          folder: out,
          keep,
          most,
          earlier,
          listeners,
          allowed,
        },
        now(),
      );
      const { watch } = session;
      const watched = new Map(
        files.map((path) => {
          const name = path === '-' ? STDIN_DISPLAY_NAME : path;
          return [name, new HeartbeatFileInput(name, session, system?.system)] as const;
        }),
      );
      const log = (line: string): void => (screen ?? output).log(line);
      const hungUp = (): void => watch.note(now(), 'is exiting because its terminal was closed');
      const surroundings = { env: terminal.env, log, outlivesTerminal: true, hungUp } as const;
      await runInterruptibly(surroundings, 'finishing the trace', async (stop) => {
        try {
          const metricsUrl = await metrics?.serve(session, now);
          await receiveHeartbeats({
            clock,
            interval,
            stop,
            for: Number.POSITIVE_INFINITY,
            sources: [
              ...(hasPorts
                ? [(time: () => number, heard: OnHeartbeat) => listenForHeartbeats(ports, time, heard)]
                : []),
              ...Array.from(watched, ([name, file]) =>
                name === STDIN_DISPLAY_NAME
                  ? followStandardInput(process.stdin, file)
                  : followFileOrPipe(name, file),
              ),
            ],
            started: (places) => {
              session.listens(now());
              // Forget a peer of an earlier watch that --peers does not allow, so that it is not suspected.
              // Skip this if heartbeats also come from files, because --peers does not apply to those.
              if (allowed && files.length === 0)
                for (const name of watch.peers.keys()) if (!allowed.hasName(name)) watch.forget(name, now());
              if (screen) screen.open(session, now, places);
              else {
                output.log(escapeToSingleLine(`watching ${places.join(' and ')}, recording to ${out}`));
                for (const { name, isSuspected, lastDate } of watch.peers.values())
                  if (isSuspected) output.log(formatStillSuspectedLine(name, lastDate));
              }
              if (metricsUrl && !screen) output.log(`metrics on ${metricsUrl}`);
            },
            heard: (bytes, source, at) => {
              const file = watched.get(source);
              if (file) file.line(bytes, at);
              else session.received(bytes, source, at);
            },
            paused: (from, until) => session.paused(from, until),
            chores: [
              { every: Math.min(250, interval / 4), work: (time) => watch.expire(time) },
              { every: flush ?? DEFAULT_FLUSH_INTERVAL_MS, work: () => session.save() },
              {
                every: 1000,
                work: (time) => {
                  session.checkSystemClock(time, Date.now());
                  session.gate.forgetSilent(time);
                  session.saveIfNewEvents();
                  output.flush();
                },
              },
              { every: LOCK_RENEWAL_INTERVAL_MS, work: () => lock.renew(Date.now()) },
            ],
          });
        } finally {
          metrics?.close();
          session.end(now());
          lock.release();
          screen?.close();
          const { waiting } = session.events;
          if (waiting > 0) output.log(`warning: ${session.notRecording}; events lost: ${waiting}`);
          output.close();
        }
      });
    });
}
