/** The deadline of a built-in peer. */
import type { WebSocket } from 'ws';
import type { Ms } from '../../../../base/model/cluster.ts';

interface Deadline {
  readonly postpone: () => void;
  readonly cancel: () => void;
}

export function createDeadline(limit: Ms, giveUp: () => void): Deadline {
  let isOverdue = false;
  const timer = setTimeout(() => {
    isOverdue = true;
    // After a stall, timers run before sockets are read.
    setImmediate(() => isOverdue && giveUp());
  }, limit);
  return {
    postpone() {
      isOverdue = false;
      timer.refresh();
    },
    cancel() {
      isOverdue = false;
      clearTimeout(timer);
    },
  };
}

/** Calls `giveUp` if nothing arrives on an open socket for `limit`. */
export function watchSilence(socket: WebSocket, limit: Ms, giveUp: () => void): void {
  const deadline = createDeadline(limit, () => socket.readyState === socket.OPEN && giveUp());
  for (const event of ['message', 'ping', 'pong']) socket.on(event, deadline.postpone);
  socket.on('close', deadline.cancel);
}

/** Calls `onGap` once, with the first message that comes more than `limit` after the one before it. */
export function watchMessageGaps(socket: WebSocket, limit: Ms, onGap: () => void): void {
  let heardAt = performance.now();
  const hear = (): void => {
    const gap = performance.now() - heardAt;
    heardAt += gap;
    if (gap <= limit) return;
    socket.off('message', hear);
    onGap();
  };
  socket.on('message', hear);
}
