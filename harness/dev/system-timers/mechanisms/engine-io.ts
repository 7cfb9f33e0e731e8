/**
 * An Engine.IO server pings one interval after the last pong, and waits for the next pong (engine.io, socket.ts,
 * schedulePing and resetPingTimeout).
 */
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';

export default [
  {
    models: ['socket-io'],
    start(world, { pingInterval, pingTimeout }) {
      const { observer, between, suspect } = world;
      const ping = (): void => {
        const timeout = observer.after(pingTimeout!, suspect);
        sendPing(world, () => {
          timeout.cancel();
          observer.after(pingInterval!, ping);
        });
      };
      observer.after(between(0, pingInterval!), ping);
    },
  },
] satisfies SystemTimers[];
