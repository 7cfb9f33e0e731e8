// Runs the API probes one by one, unchanged in Chromium and in flatline's page. Each returns what it saw.
import { EVENT_PROBES } from './events.js';
import { MESSAGE_PROBES } from './messages.js';
import { STANDARD_PROBES } from './standards.js';
import { STREAM_PROBES } from './streams.js';
import { sleep } from './tools.js';

const PROBES = { ...EVENT_PROBES, ...STREAM_PROBES, ...MESSAGE_PROBES, ...STANDARD_PROBES };
const MAX_PROBE_TIME_MS = 10_000;

export async function runProbes(host, note) {
  for (const [name, probe] of Object.entries(PROBES)) {
    try {
      const running = probe({ http: `http://${host}`, ws: `ws://${host}` });
      note(
        name,
        JSON.stringify(await Promise.race([running, sleep(MAX_PROBE_TIME_MS).then(() => 'unfinished')])),
      );
    } catch (error) {
      note(name, JSON.stringify(`unfinished: ${error}`));
    }
  }
}
