/** Connects a `flatline watch` session to the interactive terminal view. */

import type { Ms } from '../../../base/model/cluster.ts';
import { raiseSignal } from '../../../base/platform/signals.ts';
import { WEEK } from '../../../base/util/units.ts';
import type { WatchSession } from '../../../operations/watch/judge/session.ts';
import type { WatchListener } from '../../../operations/watch/judge/watch.ts';
import { WatchEventHistory } from '../../../operations/watch/reports/history.ts';
import { type PeerSnapshot, takeWatchSnapshot } from '../../../operations/watch/reports/snapshot.ts';
import type { WatchEvent } from '../../../trace/watch/events.ts';
import { readWatchEvents } from '../../../trace/watch/events.ts';
import type { Terminal } from '../terminal.ts';
import { explainPeerInSubprocess } from './explain-peer.ts';
import { InteractiveWatchView } from './view.ts';

export class WatchSessionView implements WatchListener {
  readonly #terminal: Terminal;
  readonly #folder: string;
  readonly #history = new WatchEventHistory(WEEK);
  #view: InteractiveWatchView | undefined;

  /**
   * Loads the events of the last week into the history.
   * @param folder The directory that the session records to, which also holds the events of earlier sessions.
   * @param date The current time, in ms since the Unix epoch.
   */
  constructor(terminal: Terminal, folder: string, date: number) {
    this.#terminal = terminal;
    this.#folder = folder;
    for (const event of readWatchEvents(folder, date - WEEK)) this.event(event);
  }

  event(event: WatchEvent): void {
    this.#history.add(event);
  }

  /**
   * Opens the interactive view.
   * @param places The addresses and files from which the session receives heartbeats.
   */
  open(session: WatchSession, now: () => Ms, places: readonly string[]): void {
    const { watch } = session;
    const snapshot = () => {
      const time = now();
      return takeWatchSnapshot([{ where: '', watch, now: time }], {
        title: 'flatline watch',
        note: `recording to ${this.#folder}`,
        now: watch.dateOf(time),
        since: watch.since,
        inUse: 'current',
        events: this.#history.shown,
        totals: `last 7 days: ${this.#history.totals(watch.dateOf(time))}`,
        hint: `Listening on ${places.join(' and ')}.`,
        leaving: 'stops the watch',
        ...(session.notRecording !== undefined && { warning: `NOT RECORDING: ${session.notRecording}` }),
      });
    };
    // Pressing `q` acts like Ctrl-C, which finishes the trace properly.
    const leave = (): void => raiseSignal('SIGINT');
    const explain = ({ name }: PeerSnapshot): Promise<string> => {
      session.save();
      return explainPeerInSubprocess(this.#folder, name);
    };
    this.#view = new InteractiveWatchView({ snapshot, explain, leave }, this.#terminal);
  }

  log(line: string): void {
    if (this.#view) this.#view.log(line);
    else this.#terminal.log(line);
  }

  close(): void {
    this.#view?.close();
  }
}
