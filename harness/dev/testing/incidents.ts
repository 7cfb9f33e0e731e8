/** Small recordings in which something went wrong. */
import { join } from 'node:path';
import type { Ms } from '../../base/model.ts';
import { Rng } from '../../base/stats/random.ts';
import { TraceWriter } from '../../trace/write.ts';

const INTERVAL: Ms = 1000;
const HOUR = 3600;

interface Case {
  readonly peers: number;
  readonly beats: number;
  /** Whether a heartbeat is lost, by peer and number. */
  lost?(peer: number, seq: number): boolean;
  /** The observer does not run. */
  readonly pause?: { readonly from: Ms; readonly until: Ms };
  /** The first peer is down in between, and starts again. */
  readonly down?: { readonly from: Ms; readonly until: Ms };
}

export const incidents = {
  /** The link is cut for 30 s, and nine heartbeats later db1 crashes. */
  'learnt-outage': {
    peers: 1,
    beats: HOUR,
    lost: (_, seq) => seq >= 3000 && seq < 3030,
    down: { from: 3_040_000, until: 3_100_000 },
  },
  'two-losses': {
    peers: 3,
    beats: 2 * HOUR,
    lost: (peer, seq) => (seq * 31 + peer * 7) % 997 === 0 || (peer === 2 && (seq === 5000 || seq === 5001)),
  },
  'observer-pause': { peers: 3, beats: HOUR, pause: { from: 2_000_400, until: 2_003_900 } },
} as const satisfies Readonly<Record<string, Case>>;

/** Returns the path of the recording. @param watched whether `flatline watch` made it */
export function writeIncident(folder: string, name: keyof typeof incidents, watched = false): string {
  const { peers, beats, lost, pause, down }: Case = incidents[name];
  const path = join(folder, `${name}.fltrace`);
  const writer = new TraceWriter(path, {
    name,
    interval: INTERVAL,
    sendTimes: 'stamped',
    clock: 'one',
    origin: 'an example',
    startedAt: Date.parse('2026-12-22T02:00:00Z'),
    ...(watched && { watched }),
  });
  for (let peer = 1; peer <= peers; peer++) {
    const random = new Rng(1, name, String(peer));
    const observation = writer.startObservation({ from: `db${peer}`, to: 'observer' });
    for (let slot = 0; slot < beats; slot++) {
      const sentAt = slot * INTERVAL + 150 * peer;
      if (peer === 1 && down && sentAt >= down.from && sentAt < down.until) continue;
      const again = peer === 1 && down !== undefined && sentAt >= down.until;
      const seq = again ? slot - Math.ceil(down.until / INTERVAL) : slot;
      if (lost?.(peer, slot)) {
        writer.lost(observation, seq, sentAt);
        continue;
      }
      const at = sentAt + 1 - 12 * Math.log(1 - random.float());
      const isHeld = pause && at >= pause.from && at < pause.until;
      writer.heard(observation, seq, sentAt, isHeld ? pause.until : at, again ? 1 : 0);
    }
    writer.ended(observation, beats * INTERVAL, pause ? [pause] : []);
  }
  writer.finish();
  return path;
}
