/** The entry point of the thread that runs the relays of a connection system. */

import type { Ms } from '../../../../base/model/cluster.ts';
import { serveRelays } from '../../../cluster/live/serve-relays.ts';
import { LinkRelay } from './link-relay.ts';

const LAG_SAMPLE_INTERVAL_MS: Ms = 50;

const relays = serveRelays(() => new LinkRelay());
let lastSampleAt = performance.now();

setInterval(() => {
  const now = performance.now();
  for (const relay of relays.values()) relay.recordLag(now - lastSampleAt - LAG_SAMPLE_INTERVAL_MS);
  lastSampleAt = now;
}, LAG_SAMPLE_INTERVAL_MS);
