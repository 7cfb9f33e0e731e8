/** The entry point of the thread that runs the delay lines of all links. */
import { HeartbeatDelayLine } from './delay-line.ts';
import { serveRelays } from './serve-relays.ts';

serveRelays(() => new HeartbeatDelayLine());
