/**
 * The interactive terminal view of `flatline watch` and `flatline run --watch`. Recording continues even if
 * the terminal stalls.
 */
import { emitKeypressEvents } from 'node:readline';
import type { ReadStream } from 'node:tty';
import { styleText } from 'node:util';
import { RESUME_SIGNAL, raiseSignal } from '../../../base/platform/signals.ts';
import { getErrorMessage } from '../../../base/util/errors.ts';
import {
  filterAndSortPeers,
  getPeerKey,
  INITIAL_VIEW_STATE,
} from '../../../operations/watch/reports/choices.ts';
import type { ScreenLine } from '../../../operations/watch/reports/line.ts';
import { type RenderedScreen, renderWatchScreen } from '../../../operations/watch/reports/screen.ts';
import type { PeerSnapshot, WatchSnapshot } from '../../../operations/watch/reports/snapshot.ts';
import type { Terminal } from '../terminal.ts';
import { applyKeyPress, type KeyPress } from './keys.ts';
import { AlternateScreen, openKeyboard } from './screen.ts';

/** Supplies the view with data, and handles the user's requests. */
export interface WatchViewSource {
  /** Returns the current state to draw. Called for each frame. */
  snapshot(): WatchSnapshot;
  /** Returns an explanation of the peer's last suspicion, or of a gap that almost caused a suspicion. */
  explain?(peer: PeerSnapshot): Promise<string>;
  /** Called when the user presses `q`. */
  leave(): void;
}

/**
 * Returns whether standard output is a terminal that supports the full-screen view. Without such a terminal,
 * `flatline watch` prints one line per event.
 */
export function supportsFullScreen({ stdout, env }: Terminal): boolean {
  return stdout.isTTY === true && env['TERM'] !== 'dumb' && !env['CI'];
}

const FRAME_INTERVAL_MS = 500;
/**
 * How long after Ctrl-Z the view reopens by itself. Normally the process is suspended until the shell sends
 * SIGCONT, but without job control neither happens.
 */
const RESUME_AFTER_SUSPEND_MS = 100;

export class InteractiveWatchView {
  readonly #source: WatchViewSource;
  readonly #isColoured: boolean;
  readonly #screen: AlternateScreen;
  readonly #keyboard: ReadStream | undefined;
  readonly #timer: NodeJS.Timeout;
  #choices = INITIAL_VIEW_STATE;
  #snapshot: WatchSnapshot;
  #frame: RenderedScreen = { lines: [], furthest: 0 };
  #explanation: string | undefined;
  readonly #linesAfterClose: string[] = [];
  #isOpen = true;

  constructor(source: WatchViewSource, { env }: Pick<Terminal, 'env'>) {
    this.#source = source;
    this.#isColoured = !env['NO_COLOR'];
    this.#snapshot = source.snapshot();
    this.#screen = new AlternateScreen();
    this.#keyboard = openKeyboard();
    if (this.#keyboard) {
      emitKeypressEvents(this.#keyboard);
      this.#keyboard.on('keypress', this.#onKeyPress);
    }
    this.#timer = setInterval(() => this.draw(), FRAME_INTERVAL_MS);
    process.on(RESUME_SIGNAL, this.#resume);
    process.on('exit', this.#leave);
    process.stdout.on('resize', this.#onResize);
    this.#resume();
  }

  /**
   * Draws a frame at once. Without this call, a change appears with the next periodic frame, within half a
   * second.
   */
  draw(): void {
    if (!this.#isOpen) return;
    if (!this.#choices.paused) this.#snapshot = this.#source.snapshot();
    const reader = {
      choices: this.#choices,
      hasKeys: this.#keyboard !== undefined,
      explanation: this.#explanation,
    };
    this.#frame = renderWatchScreen(this.#snapshot, reader, this.#screen.size);
    this.#screen.show(this.#frame.lines.map((line) => this.#colourLine(line)));
  }

  /** Queues a line, which is printed below the final frame when the view closes. */
  log(line: string): void {
    this.#linesAfterClose.push(line);
  }

  /** Closes the view, and prints the final frame on the normal screen so that it stays visible. */
  close(): void {
    if (!this.#isOpen) return;
    const reader = { choices: { ...this.#choices, page: 'peers', typing: false }, hasKeys: false } as const;
    const { lines } = renderWatchScreen(this.#source.snapshot(), reader, this.#screen.size);
    this.#leave();
    this.#isOpen = false;
    clearInterval(this.#timer);
    process.off(RESUME_SIGNAL, this.#resume);
    process.off('exit', this.#leave);
    process.stdout.off('resize', this.#onResize);
    this.#keyboard?.off('keypress', this.#onKeyPress);
    this.#keyboard?.destroy();
    const last = lines.slice(0, -1).map((line) => this.#colourLine(line));
    this.#screen.close([last.join('\n').trimEnd(), ...this.#linesAfterClose, ''].join('\n'));
  }

  readonly #resume = (): void => {
    if (!this.#isOpen) return;
    this.#keyboard?.setRawMode(true);
    this.#screen.enter();
    this.draw();
  };

  readonly #leave = (): void => {
    this.#keyboard?.setRawMode(false);
    this.#screen.leave();
  };

  readonly #onResize = (): void => {
    this.#screen.invalidate();
    this.draw();
  };

  readonly #onKeyPress = (_: string | undefined, key: KeyPress): void => {
    const { peers } = this.#snapshot;
    const { furthest } = this.#frame;
    const next = applyKeyPress(this.#choices, key, {
      peers: filterAndSortPeers(peers, this.#choices),
      furthest,
    });
    if (next === 'end') {
      this.#source.leave();
    } else if (typeof next === 'string') {
      if (next === 'SIGTSTP') this.#leave();
      else this.close();
      // The signal goes to the whole process group, as the terminal would send it, so it reaches all programs
      // of a pipeline.
      raiseSignal(next, 'group');
      if (next === 'SIGTSTP') setTimeout(this.#resume, RESUME_AFTER_SUSPEND_MS);
    } else {
      const isNewPage = next.page === 'peer' && this.#choices.page !== 'peer';
      // When the user pauses the view, capture each peer's heartbeat history. A peer's page that is opened
      // during the pause must not show later heartbeats.
      if (next.paused && !this.#choices.paused) for (const peer of peers) peer.past();
      this.#choices = next;
      if (isNewPage) void this.#explain();
      this.draw();
    }
  };

  async #explain(): Promise<void> {
    const { selected } = this.#choices;
    const [peer] = this.#snapshot.peers.filter((candidate) => getPeerKey(candidate) === selected);
    this.#explanation = undefined;
    if (!peer || !this.#source.explain) return;
    this.#explanation = 'Reading the trace …';
    const text = await this.#source.explain(peer).catch(getErrorMessage);
    if (this.#choices.selected !== selected) return;
    this.#explanation = text;
    this.draw();
  }

  #colourLine({ text, tone }: ScreenLine): string {
    return tone && this.#isColoured ? styleText(COLOURS[tone], text, { validateStream: false }) : text;
  }
}

const COLOURS: Readonly<Record<NonNullable<ScreenLine['tone']>, Parameters<typeof styleText>[0]>> = {
  suspected: ['bold', 'red'],
  late: 'yellow',
  strong: 'bold',
  weak: 'dim',
};
