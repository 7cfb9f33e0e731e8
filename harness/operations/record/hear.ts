/** Runs the loop that receives heartbeats from all sources, and detects pauses of this process. */
import type { Ms } from '../../base/model/cluster.ts';
import { DAY } from '../../base/util/units.ts';
import { LagProbe, type LiveClock } from '../../trace/live-clock.ts';
import type { HeartbeatReceiver, OnHeartbeat } from './receiver.ts';

/** Caps the period of a task, because Node.js timers accept at most 24 days. */
const MAX_PERIOD_MS: Ms = DAY;

interface ReceiveOptions {
  readonly clock: LiveClock;
  readonly interval: Ms;
  readonly sources: readonly ((now: () => Ms, heard: OnHeartbeat) => Promise<HeartbeatReceiver>)[];
  readonly stop: AbortSignal;
  /** How long to listen. With Infinity, listening continues until `stop` is aborted. */
  readonly for: Ms;
  /** The tasks to run periodically. */
  readonly chores: readonly { readonly every: Ms; work(now: Ms): void }[];
  /**
   * Called once all sources are open.
   * @param places a description of each source, such as `udp 127.0.0.1:7700`
   */
  started(places: readonly string[]): void;
  readonly heard: OnHeartbeat;
  /** Called after this process was paused, before any later event is handled. */
  paused(from: Ms, until: Ms): void;
}

/** Receives heartbeats until `stop` is aborted, the given time has passed, or all sources have ended. */
export async function receiveHeartbeats(options: ReceiveOptions): Promise<void> {
  const { clock, interval, stop } = options;
  const now = (): Ms => clock.now();
  const lag = new LagProbe(clock, { write: () => undefined }, interval, (from, until) =>
    options.paused(from, until),
  );
  const { promise: ended, resolve: end, reject: fail } = Promise.withResolvers<void>();
  const orFail = (work: () => void): void => {
    try {
      work();
    } catch (error) {
      fail(error);
    }
  };
  const receivers: HeartbeatReceiver[] = [];
  const close = (): void => receivers.forEach((receiver) => receiver.close());
  try {
    for (const open of options.sources)
      receivers.push(
        await open(now, (bytes, source, at) => {
          lag.checkStall(at);
          orFail(() => options.heard(bytes, source, at));
        }),
      );
  } catch (error) {
    close();
    throw error;
  }
  options.started(receivers.flatMap(({ places }) => places));
  lag.start();
  const timers = options.chores.map(({ every, work }) =>
    setInterval(
      () => {
        lag.checkStall(now());
        orFail(() => work(now()));
      },
      Math.min(every, MAX_PERIOD_MS),
    ),
  );
  const cancel = Number.isFinite(options.for) ? clock.at(options.for, end) : () => undefined;
  const endings = receivers.flatMap((receiver) => receiver.ended ?? []);
  if (endings.length === receivers.length) void Promise.all(endings).then(() => end());
  stop.addEventListener('abort', () => end());
  if (stop.aborted) end();
  try {
    await ended;
  } finally {
    close();
    lag.stop();
    cancel();
    timers.forEach(clearInterval);
  }
}
