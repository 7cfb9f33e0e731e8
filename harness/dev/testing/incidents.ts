/** Writes small traces that contain an incident, such as an outage or an observer pause. */
import { join } from 'node:path';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { TraceWriter } from '../../trace/write.ts';

const INTERVAL_MS: Ms = 1000;
const HEARTBEATS_PER_HOUR = 3600;

interface IncidentSpec {
  readonly peers: number;
  readonly beats: number;
  /** Returns whether a peer's heartbeat is lost. */
  lost?(peer: number, seq: number): boolean;
  /** A span in which the observer is paused. */
  readonly pause?: { readonly from: Ms; readonly until: Ms };
  /** A span in which the first peer is down. The peer restarts afterwards. */
  readonly down?: { readonly from: Ms; readonly until: Ms };
}

export const INCIDENT_FIXTURES = {
  /** The link is partitioned for 30 s, and the peer db1 crashes 10 s after the partition heals. */
  'learnt-outage': {
    peers: 1,
    beats: HEARTBEATS_PER_HOUR,
    lost: (_, seq) => seq >= 3000 && seq < 3030,
    down: { from: 3_040_000, until: 3_100_000 },
  },
  'two-losses': {
    peers: 3,
    beats: 2 * HEARTBEATS_PER_HOUR,
    lost: (peer, seq) => (seq * 31 + peer * 7) % 997 === 0 || (peer === 2 && (seq === 5000 || seq === 5001)),
  },
  'observer-pause': { peers: 3, beats: HEARTBEATS_PER_HOUR, pause: { from: 2_000_400, until: 2_003_900 } },
} as const satisfies Readonly<Record<string, IncidentSpec>>;

/**
 * Writes the trace of an incident, and returns its path.
 * @param watched whether to mark the trace as recorded by `flatline watch`
 */
export function writeIncidentTrace(
  folder: string,
  name: keyof typeof INCIDENT_FIXTURES,
  watched = false,
): string {
  const { peers, beats, lost, pause, down }: IncidentSpec = INCIDENT_FIXTURES[name];
  const path = join(folder, `${name}.fltrace`);
  const writer = new TraceWriter(path, {
    name,
    interval: INTERVAL_MS,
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
      const sentAt = slot * INTERVAL_MS + 150 * peer;
      if (peer === 1 && down && sentAt >= down.from && sentAt < down.until) continue;
      const hasRestarted = peer === 1 && down !== undefined && sentAt >= down.until;
      const seq = hasRestarted ? slot - Math.ceil(down.until / INTERVAL_MS) : slot;
      if (lost?.(peer, slot)) {
        writer.lost(observation, seq, sentAt);
        continue;
      }
      const at = sentAt + 1 - 12 * Math.log(1 - random.float());
      const isHeld = pause && at >= pause.from && at < pause.until;
      writer.heard(observation, seq, sentAt, isHeld ? pause.until : at, hasRestarted ? 1 : 0);
    }
    writer.ended(observation, beats * INTERVAL_MS, pause ? [pause] : []);
  }
  writer.finish();
  return path;
}
