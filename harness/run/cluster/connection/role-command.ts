/** Runs a role that is a command, and turns the lines that it prints into calls of `up()` and `down()`. */
import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import type { Ms } from '../../../base/model.ts';
import type { ConnectionCommand, ConnectionContext } from '../../../catalogue/systems/connection/define.ts';

/** The pause before a program that reports a lost connection by exiting is started again. */
const RESTART_DELAY_MS: Ms = 200;
const STDOUT = 1;
/** Matches `{port}` and `{interval:s}`, but not the shell's `${port}`. */
const PLACEHOLDER = /(?<!\$)\{([\w.-]+)(:s)?\}/g;

type Values = Readonly<Record<string, unknown>>;

export class RoleCommand {
  readonly #definition: ConnectionCommand;
  readonly #context: ConnectionContext;
  readonly #words: readonly string[];
  readonly #folder: string;
  /** The peers that are up. A line that names no peer stands for the peer `''`. */
  readonly #peers = new Set<string>();
  #hasConnected = false;
  #isStopping = false;
  #lastLine = '';

  /** @param folder the working directory of the command */
  constructor(definition: ConnectionCommand, context: ConnectionContext, settings: Values, folder: string) {
    const values = { ...settings, host: context.host, port: context.port };
    this.#definition = definition;
    this.#context = context;
    this.#words = [definition.command].flat().map((word) => fillPlaceholders(word, values));
    this.#folder = folder;
  }

  /** Runs the command until SIGTERM has ended it. Rejects if it cannot start, or exits unexpectedly. */
  async run(): Promise<void> {
    // The command gets the signal too, and this process must stay while the command shuts down.
    process.on('SIGTERM', () => {
      this.#isStopping = true;
    });
    while (!this.#isStopping) {
      const exitReason = await this.#runOnce();
      if (this.#isStopping) return;
      if (this.#definition.down !== 'exit' || !this.#hasConnected) throw this.#exitedError(exitReason);
      this.#reportDown('', exitReason);
      await new Promise((resolve) => setTimeout(resolve, RESTART_DELAY_MS));
    }
  }

  /** Resolves with the exit code or signal. */
  #runOnce(): Promise<string> {
    const [program = '', ...programArguments] = this.#words;
    const child = spawn(program, programArguments, {
      cwd: this.#folder,
      shell: typeof this.#definition.command === 'string',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => this.#onLine(stripVTControlCharacters(line)));
    return new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code, signal) => resolve(signal ? `signal ${signal}` : `exit code ${code}`));
    });
  }

  #onLine(line: string): void {
    const { up, down } = this.#definition;
    // `down` comes first, because /connected/ also matches "disconnected".
    const lostPeer = down instanceof RegExp ? matchPeer(down, line) : undefined;
    const newPeer = up && matchPeer(up, line);
    if (lostPeer !== undefined) this.#reportDown(lostPeer, line);
    else if (newPeer !== undefined) {
      this.#hasConnected = true;
      this.#peers.add(newPeer);
      this.#context.up(newPeer);
    }
    if (line.trim()) this.#lastLine = line.trim();
    writeSync(STDOUT, `${line}\n`);
  }

  /** If only one of the two patterns names peers, a line applies to whichever peer is up. */
  #reportDown(lostPeer: string, reason: string): void {
    for (const peer of this.#peers) {
      if (peer !== lostPeer && peer !== '' && lostPeer !== '') continue;
      this.#peers.delete(peer);
      this.#context.down(peer, reason);
    }
  }

  #exitedError(exitReason: string): Error {
    const when = this.#definition.down === 'exit' ? ' before it printed a line that matches up' : '';
    const output = this.#lastLine && `: ${this.#lastLine}`;
    return new Error(`"${this.#words.join(' ')}" ended with ${exitReason}${when}${output}`);
  }
}

/** Returns the peer that a matching line names, `''` if it names none, and undefined for any other line. */
function matchPeer(pattern: RegExp, line: string): string | undefined {
  pattern.lastIndex = 0;
  const match = pattern.exec(line);
  return match ? (match.groups?.['peer'] ?? '') : undefined;
}

/** Leaves braces around any other word as they are, because they may belong to the program. */
function fillPlaceholders(text: string, values: Values): string {
  return text.replace(PLACEHOLDER, (placeholder, name: string, inSeconds: string | undefined) => {
    if (!Object.hasOwn(values, name)) return placeholder;
    return String(inSeconds ? Number(values[name]) / 1000 : values[name]);
  });
}
