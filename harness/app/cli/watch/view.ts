/** Shows watches in a terminal, and lets people look around. The recording goes on whatever the terminal does. */
import { emitKeypressEvents } from 'node:readline';
import type { ReadStream } from 'node:tty';
import { styleText } from 'node:util';
import { chosen, keyOf, START } from '../../../../reports/watch/choices.ts';
import type { Line } from '../../../../reports/watch/line.ts';
import { type DrawnScreen, frame } from '../../../../reports/watch/screen.ts';
import type { PeerState, Snapshot } from '../../../../reports/watch/snapshot.ts';
import { messageOf } from '../../../base/util/errors.ts';
import type { Terminal } from '../terminal.ts';
import { type Key, press } from './keys.ts';
import { openKeyboard, Screen } from './screen.ts';

export interface Shown {
  /** Called for each frame. */
  snapshot(): Snapshot;
  /** Why the peer was suspected last, or nearly. */
  explain?(peer: PeerState): Promise<string>;
  /** Somebody has pressed `q`. */
  leave(): void;
}

/** Whether there is a terminal that can place text. Otherwise, print one line per event. */
export function hasScreen({ stdout, env }: Terminal): boolean {
  return stdout.isTTY === true && env['TERM'] !== 'dumb' && !env['CI'];
}

const PERIOD = 500;
/** After Ctrl-Z, for the case that there is no shell to go back to. */
const RETURN = 100;

export class View {
  readonly #shown: Shown;
  readonly #isColoured: boolean;
  readonly #screen: Screen;
  readonly #keyboard: ReadStream | undefined;
  readonly #timer: NodeJS.Timeout;
  #choices = START;
  #snapshot: Snapshot;
  #frame: DrawnScreen = { lines: [], furthest: 0 };
  #explanation: string | undefined;
  readonly #below: string[] = [];
  #isOpen = true;

  constructor(shown: Shown, { env }: Pick<Terminal, 'env'>) {
    this.#shown = shown;
    this.#isColoured = !env['NO_COLOR'];
    this.#snapshot = shown.snapshot();
    this.#screen = new Screen();
    this.#keyboard = openKeyboard();
    if (this.#keyboard) {
      emitKeypressEvents(this.#keyboard);
      this.#keyboard.on('keypress', this.#pressed);
    }
    this.#timer = setInterval(() => this.draw(), PERIOD);
    process.on('SIGCONT', this.#continue);
    process.on('exit', this.#leave);
    process.stdout.on('resize', this.#resized);
    this.#continue();
  }

  /** Call it when something has happened; otherwise, the next frame is at most half a second away. */
  draw(): void {
    if (!this.#isOpen) return;
    if (!this.#choices.paused) this.#snapshot = this.#shown.snapshot();
    const reader = {
      choices: this.#choices,
      hasKeys: this.#keyboard !== undefined,
      explanation: this.#explanation,
    };
    this.#frame = frame(this.#snapshot, reader, this.#screen.size);
    this.#screen.show(this.#frame.lines.map((line) => this.#painted(line)));
  }

  /** Prints a line below the last view, when the view is closed. */
  log(line: string): void {
    this.#below.push(line);
  }

  /** The last view stays in the terminal. */
  close(): void {
    if (!this.#isOpen) return;
    const reader = { choices: { ...this.#choices, page: 'peers', typing: false }, hasKeys: false } as const;
    const { lines } = frame(this.#shown.snapshot(), reader, this.#screen.size);
    this.#leave();
    this.#isOpen = false;
    clearInterval(this.#timer);
    process.off('SIGCONT', this.#continue);
    process.off('exit', this.#leave);
    process.stdout.off('resize', this.#resized);
    this.#keyboard?.off('keypress', this.#pressed);
    this.#keyboard?.destroy();
    const last = lines.slice(0, -1).map((line) => this.#painted(line));
    this.#screen.close([last.join('\n').trimEnd(), ...this.#below, ''].join('\n'));
  }

  readonly #continue = (): void => {
    if (!this.#isOpen) return;
    this.#keyboard?.setRawMode(true);
    this.#screen.enter();
    this.draw();
  };

  readonly #leave = (): void => {
    this.#keyboard?.setRawMode(false);
    this.#screen.leave();
  };

  readonly #resized = (): void => {
    this.#screen.forget();
    this.draw();
  };

  readonly #pressed = (_: string | undefined, key: Key): void => {
    const { peers } = this.#snapshot;
    const { furthest } = this.#frame;
    const next = press(this.#choices, key, { peers: chosen(peers, this.#choices), furthest });
    if (next === 'end') {
      this.#shown.leave();
    } else if (typeof next === 'string') {
      if (next === 'SIGTSTP') this.#leave();
      else this.close();
      // to all programs of a pipe, as the terminal does
      process.kill(0, next);
      if (next === 'SIGTSTP') setTimeout(this.#continue, RETURN);
    } else {
      const isNewPage = next.page === 'peer' && this.#choices.page !== 'peer';
      // a page that is paused later must not change with what is heard meanwhile
      if (next.paused && !this.#choices.paused) for (const peer of peers) peer.past();
      this.#choices = next;
      if (isNewPage) void this.#explain();
      this.draw();
    }
  };

  async #explain(): Promise<void> {
    const { selected } = this.#choices;
    const [peer] = this.#snapshot.peers.filter((one) => keyOf(one) === selected);
    this.#explanation = undefined;
    if (!peer || !this.#shown.explain) return;
    this.#explanation = 'Reading the trace …';
    const text = await this.#shown.explain(peer).catch(messageOf);
    if (this.#choices.selected !== selected) return;
    this.#explanation = text;
    this.draw();
  }

  #painted({ text, tone }: Line): string {
    return tone && this.#isColoured ? styleText(COLOURS[tone], text, { validateStream: false }) : text;
  }
}

const COLOURS: Readonly<Record<NonNullable<Line['tone']>, Parameters<typeof styleText>[0]>> = {
  suspected: ['bold', 'red'],
  late: 'yellow',
  strong: 'bold',
  weak: 'dim',
};
