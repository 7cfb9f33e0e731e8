/**
 * Ends a program that opens socket after socket without ever returning to the event loop. In real time, such
 * a process hangs until it runs out of memory, so it counts as a crash.
 */
import type { CallSite } from '../call-site.ts';
import { addContextSwitch } from '../current.ts';
import { endWithError } from '../exit.ts';
import { markChildSpent } from '../health.ts';
import type { VirtualProcess } from '../process.ts';

/** A judgement call: far more than a node opens at once, even to all members of a large cluster. */
const MAX_SOCKETS_PER_TURN = 5000;

const { nextTick } = process;
let socketsInTurn = 0;

/** Throws if there are too many, which is the only way to end a loop of promises. */
export function countNewSocket(owner: VirtualProcess, createdAt: CallSite): void {
  if (++socketsInTurn < MAX_SOCKETS_PER_TURN) return;
  const message = `endless loop: it opened ${MAX_SOCKETS_PER_TURN} sockets without returning to the event loop`;
  if (!owner.hasEnded)
    endWithError(owner, { message, stack: String(createdAt.stack).replace(/^.*/, `Error: ${message}`) });
  const abort = (): never => {
    throw new Error(message);
  };
  // Node.js catches the error of a connect, and reports it in a tick. This can leave its state broken.
  process.nextTick = abort;
  markChildSpent();
  abort();
}

export function installReconnectLoopGuard(): void {
  addContextSwitch({
    enter() {
      socketsInTurn = 0;
    },
    leave() {
      if (socketsInTurn >= MAX_SOCKETS_PER_TURN) process.nextTick = nextTick;
    },
  });
}
