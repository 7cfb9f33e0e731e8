/**
 * `flatline watch <directory…>`: combines the traces that other `flatline watch` processes are recording into
 * one live view. A typical setup has one such process per node.
 */

import { resolve, sep } from 'node:path';
import { raiseSignal } from '../../../base/platform/signals.ts';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { WEEK } from '../../../base/util/units.ts';
import { listSettingsFileNotices } from '../../../catalogue/systems/settings/notices.ts';
import {
  readNewestTraceHeader,
  WatchFolderFollower,
} from '../../../operations/watch/judge/watched-recording.ts';
import { WatchEventHistory } from '../../../operations/watch/reports/history.ts';
import { formatPeerName } from '../../../operations/watch/reports/peer-name.ts';
import {
  type PeerSnapshot,
  takeWatchSnapshot,
  type WatchSnapshot,
} from '../../../operations/watch/reports/snapshot.ts';
import { formatEventLine, formatEventTime } from '../../../operations/watch/reports/words.ts';
import type { WatchEvent } from '../../../trace/watch/events.ts';
import { readWatchEvents, serializeWatchEvent } from '../../../trace/watch/events.ts';
import {
  type CurrentConfigurationFlags,
  resolveCurrentConfiguration,
  withRecordedConfiguration,
} from '../../api/setting-in-use.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';
import { explainPeerInSubprocess } from './explain-peer.ts';
import { InteractiveWatchView, supportsFullScreen } from './view.ts';

const POLL_INTERVAL_MS = 500;

export async function followWatchFolders(
  folders: readonly string[],
  { json, ...flags }: CurrentConfigurationFlags & { readonly json: true | undefined },
  terminal: Terminal,
): Promise<void> {
  const setup = await resolveCurrentConfiguration(
    withRecordedConfiguration(flags, readNewestTraceHeader(folders[0]!)),
  );
  for (const line of listSettingsFileNotices(setup.settingsFile)) terminal.log(line);
  const started = Date.now();
  const names = observerNames(folders);
  const recordings = folders.map((folder, i) => ({
    name: names[i]!,
    where: names[i] === '' ? '' : `→ ${names[i]}`,
    recording: new WatchFolderFollower(folder, setup, started),
  }));
  const pollEvents = (): { where: string; event: WatchEvent }[] =>
    recordings.flatMap(({ where, recording }) =>
      recording.update(Date.now()).map((event) => ({ where, event })),
    );
  const first = pollEvents();
  const waitForAbort = (stop: AbortSignal): Promise<void> =>
    new Promise((end) => stop.addEventListener('abort', () => end()));

  if (json || !supportsFullScreen(terminal)) {
    terminal.log(escapeToSingleLine(`watching the traces in ${folders.join(' and ')}`));
    const printEvents = (events: typeof first): void => {
      for (const { where, event } of events) {
        const named = { ...event, peer: formatPeerName({ name: event.peer, where }) };
        terminal.print(json ? serializeWatchEvent(named) : formatEventLine(named));
      }
    };
    printEvents(first);
    const timer = setInterval(() => printEvents(pollEvents()), POLL_INTERVAL_MS);
    await runInterruptibly(terminal, 'stopping', waitForAbort);
    clearInterval(timer);
    return;
  }

  const history = new WatchEventHistory(WEEK);
  const earlier = recordings.flatMap(({ where, recording }) =>
    readWatchEvents(recording.folder, started - WEEK).map((event) => ({ where, event })),
  );
  for (const { where, event } of [...earlier.sort((a, b) => a.event.at - b.event.at), ...first])
    history.add(event, where);
  const snapshot = (): WatchSnapshot => {
    for (const { where, event } of pollEvents()) history.add(event, where);
    const date = Date.now();
    const listening = recordings.map(({ where, recording }) => {
      const { heardUntil, suspected } = recording;
      return { where, watch: recording.watch!, now: heardUntil, suspected: { last: suspected, date } };
    });
    const stoppedRecordings = recordings.filter(({ recording }) => recording.isOver);
    const oldest = earliestSaveTime(recordings);
    return takeWatchSnapshot(listening, {
      title: 'flatline watch',
      ...(stoppedRecordings.length > 0 && { warning: describeStoppedObservers(stoppedRecordings, date) }),
      note: `${pluralize(folders.length, 'observer')}, saved ${formatDurationCoarse(1000 * Math.round((date - oldest) / 1000))} ago`,
      now: date,
      since: Math.max(...listening.map(({ watch }) => watch.since)),
      inUse: 'current',
      events: history.shown,
      totals: `last 7 days: ${history.totals(date)}`,
      hint: 'The traces have no heartbeats from the last 24 hours.',
      leaving: 'closes this view',
    });
  };
  const explain = ({ where, name }: PeerSnapshot): Promise<string> =>
    explainPeerInSubprocess(recordings.find((entry) => entry.where === where)!.recording.folder, name);
  const leave = (): void => raiseSignal('SIGINT');
  const view = new InteractiveWatchView({ snapshot, explain, leave }, terminal);
  await runInterruptibly({ env: terminal.env, log: () => undefined }, '', waitForAbort);
  view.close();
}

interface ObserverRecording {
  /** The observer's name, derived from its directory. Empty if there is only one directory. */
  readonly name: string;
  readonly recording: WatchFolderFollower;
}

/**
 * Returns how up to date the combined view is: the last save time of the observer that saved least recently,
 * in ms since the Unix epoch.
 */
function earliestSaveTime(recordings: readonly ObserverRecording[]): number {
  return Math.min(...recordings.map(({ recording }) => recording.savedAt));
}

function describeStoppedObservers(stoppedRecordings: readonly ObserverRecording[], now: number): string {
  const names = stoppedRecordings.map(({ name }) => name).join(', ');
  return `Nothing recorded${names && ` by ${names}`} since ${formatEventTime(earliestSaveTime(stoppedRecordings), now)}: the state of the peers is unknown`;
}

/**
 * Derives a short, distinct name from each directory: `n1` and `n2` from `n1/.flatline/watch` and
 * `n2/.flatline/watch`.
 */
function observerNames(folders: readonly string[]): string[] {
  if (folders.length === 1) return [''];
  const paths = folders.map((folder) => resolve(folder).split(sep));
  while (new Set(paths.map((path) => path.at(-1))).size === 1 && paths[0]!.length > 1)
    for (const path of paths) path.pop();
  const names = paths.map((path) => path.at(-1)!);
  return new Set(names).size === names.length ? names : [...folders];
}
