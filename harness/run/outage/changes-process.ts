/** Program that changes the cluster as the user says. If flatline ends without warning, it lets the last command end, and heals the cluster. */
import { TERMINAL_SIGNALS } from '../cluster/terminal-signals.ts';
import { type CommandEnd, endOf, killAll, startInShell } from './shell.ts';

export type ChangeOrder =
  | { readonly make: string; readonly id: number }
  | { readonly healWith: string | null }
  | 'end';

export interface ChangeEnd {
  readonly id: number;
  readonly end: CommandEnd;
}

/** For a command that never ends. An upgrade can take long. */
const LONGEST = 3_600_000;

let last: Promise<CommandEnd> | undefined;
let healWith: string | null = null;

async function make(command: string): Promise<CommandEnd> {
  const child = startInShell(command, ['ignore', 'pipe', 'pipe']);
  const timer = setTimeout(() => killAll(child), LONGEST);
  try {
    return await endOf(child);
  } catch (error) {
    return { code: null, output: String(error) };
  } finally {
    clearTimeout(timer);
  }
}

process.on('message', (order: ChangeOrder) => {
  if (order === 'end') process.exit(0);
  if ('healWith' in order) {
    healWith = order.healWith;
    return;
  }
  const { id } = order;
  last = make(order.make);
  void last.then((end) => process.connected && process.send!({ id, end } satisfies ChangeEnd));
});
process.on('disconnect', () => {
  void Promise.resolve(last)
    .then(() => (healWith === null ? undefined : make(healWith)))
    .then(() => process.exit(0));
});
for (const signal of TERMINAL_SIGNALS) process.on(signal, () => undefined);
