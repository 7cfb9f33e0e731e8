/** Measures what one more peer costs a monitor or an observer: the growth of its memory from fewer peers to more. */
import type { Ms } from '../../base/model/cluster.ts';
import type { ObserverSubject } from '../../candidates/observers/host.ts';
import { listRehearsedPeers } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { getThreadCpuTime } from './cpu-time.ts';
import { readSettledMemory } from './heap.ts';
import { ObserverLoad } from './observer-load.ts';
import type { DetectorMemoryUsage } from './result.ts';

const FEW_PEERS = 10;
/** With fewer, the noise of the heap would be over 50 bytes for each. */
const MIN_MANY_PEERS = 60;

const IDLE: ObserverSubject = { definition: { observer: () => ({}) }, params: {}, interval: 1 };

/** The clocks keep the timers of the latest turn, and so its observer. */
export function releaseLatestTimers(): void {
  new ObserverLoad(IDLE, []).advance(1);
}

export interface ObserverMemoryRequest {
  /** The heartbeats that each peer sends first. */
  readonly heartbeats: number;
  readonly maxPeers: number;
  /** The CPU time for those heartbeats, which limits the peers. */
  readonly time: Ms;
}

/**
 * Each size is what a release frees. A virtual timer is as large as one of
 * Node.js, which a test checks.
 */
export async function measureObserverMemory(
  subject: ObserverSubject,
  { heartbeats, maxPeers, time }: ObserverMemoryRequest,
): Promise<DetectorMemoryUsage> {
  const loads: ObserverLoad[] = [];
  const fill = (peers: readonly string[]): Promise<void> =>
    hostTurns(() => {
      const load = new ObserverLoad(subject, peers);
      load.advance(heartbeats);
      loads.push(load);
      releaseLatestTimers();
    });
  const names = listRehearsedPeers(Math.max(MIN_MANY_PEERS, maxPeers));
  // The first load stays to the end, and with it the compiled code.
  await fill(names.slice(0, FEW_PEERS));
  const startedAt = getThreadCpuTime();
  await fill(names.slice(0, FEW_PEERS));
  const affordable = Math.floor((FEW_PEERS * time) / (getThreadCpuTime() - startedAt));
  const many = names.slice(0, Math.max(MIN_MANY_PEERS, affordable));
  await fill(many);
  const withBoth = await readSettledMemory();
  loads.pop();
  const withFew = await readSettledMemory();
  loads.pop();
  const withNone = await readSettledMemory();
  loads.pop();
  const growth = withBoth - withFew - (withFew - withNone);
  const bytesPerPeer = Math.max(0, Math.round(growth / (many.length - FEW_PEERS)));
  return { bytesPerPeer, peers: many.length, heartbeats };
}
