/** Turns the lines and the exits of a role that is a command into calls of `up()` and `down()`. */

import { stripVTControlCharacters } from 'node:util';
import { isRegExp } from '../../../../base/util/objects.ts';
import type {
  ConnectionCommand,
  ConnectionContext,
} from '../../../../catalogue/systems/connection/define.ts';

/** Matches `{port}` and `{interval:s}`, but not the shell's `${port}`. */
const PLACEHOLDER = /(?<!\$)\{([\w.-]+)(:s)?\}/g;

type Values = Readonly<Record<string, unknown>>;
type SendLine = (text: string) => void;

export class CommandReports {
  /** The command with its placeholders filled in. A shell command is a single word. */
  readonly words: readonly string[];
  readonly #definition: ConnectionCommand;
  readonly #context: ConnectionContext;
  readonly #send: SendLine | undefined;
  /** The peers that are up. A line that names no peer stands for the peer `''`. */
  readonly #peers = new Set<string>();
  #hasConnected = false;
  #lastLine = '';

  constructor(
    definition: ConnectionCommand,
    context: ConnectionContext,
    settings: Values,
    send: SendLine | undefined,
  ) {
    const values = { ...settings, host: context.host, port: context.port };
    this.words = [definition.command].flat().map((word) => fillPlaceholders(word, values));
    this.#definition = definition;
    this.#context = context;
    this.#send = send;
  }

  /** Whether a connection is up whose loss only an exit can report. */
  get awaitsExit(): boolean {
    return this.#definition.down === 'exit' && this.#peers.size > 0;
  }

  /** Returns the line without its terminal codes. */
  readLine(printed: string): string {
    const line = stripVTControlCharacters(printed);
    const { up, down } = this.#definition;
    // `down` comes first, because /connected/ also matches "disconnected".
    const lost = isRegExp(down) ? matchGroups(down, line) : undefined;
    const connected = up && matchGroups(up, line);
    if (lost) this.#reportDown(lost['peer'] ?? '', line, lost['planned'] !== undefined);
    else if (connected) {
      const newPeer = connected['peer'] ?? '';
      this.#hasConnected = true;
      this.#peers.add(newPeer);
      this.#context.up(newPeer, this.#send && ((text) => this.#sendOnce(newPeer, text)));
    }
    if (line.trim()) this.#lastLine = line.trim();
    return line;
  }

  /** Throws unless the exit reports a lost connection, in which case the program must be started again. */
  readExit(exitReason: string, isInBackground: boolean): void {
    if (this.#definition.down === 'exit' && this.#hasConnected) this.#reportDown('', exitReason);
    else if (isInBackground)
      throw new Error(
        `"${this.words.join(' ')}" forks into the background, where flatline cannot watch or stop it; keep it in the foreground`,
      );
    else throw this.#exitedError(exitReason);
  }

  /** A message is sent on every connection, but the program needs only one line for all of them. */
  #sendOnce(peer: string, text: string): void {
    const [firstPeer] = this.#peers;
    if (peer === firstPeer) this.#send!(text);
  }

  /** If only one of the two patterns names peers, a line applies to whichever peer is up. */
  #reportDown(lostPeer: string, reason: string, planned = false): void {
    for (const peer of this.#peers) {
      if (peer !== lostPeer && peer !== '' && lostPeer !== '') continue;
      this.#peers.delete(peer);
      this.#context.down(peer, reason, { planned });
    }
  }

  #exitedError(exitReason: string): Error {
    const when = this.#definition.down === 'exit' ? ' before it printed a line that matches up' : '';
    const output = this.#lastLine && `: ${this.#lastLine}`;
    return new Error(`"${this.words.join(' ')}" ended with ${exitReason}${when}${output}`);
  }
}

/** Returns the named groups of a matching line, and undefined for any other line. */
function matchGroups(
  pattern: RegExp,
  line: string,
): Readonly<Record<string, string | undefined>> | undefined {
  pattern.lastIndex = 0;
  const match = pattern.exec(line);
  return match ? (match.groups ?? {}) : undefined;
}

/** Leaves braces around any other word as they are, because they may belong to the program. */
function fillPlaceholders(text: string, values: Values): string {
  return text.replace(PLACEHOLDER, (placeholder, name: string, inSeconds: string | undefined) => {
    if (!Object.hasOwn(values, name)) return placeholder;
    return String(inSeconds ? Number(values[name]) / 1000 : values[name]);
  });
}
