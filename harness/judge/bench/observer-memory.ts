/** Measures what one more peer costs a monitor or an observer: the growth of its memory from fewer peers to more. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { ObserverSubject } from '../../candidates/observers/host.ts';
import { listRehearsedPeers } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { getThreadCpuTime } from './cpu-time.ts';
import { readSettledMemory } from './heap.ts';
import { ObserverLoad } from './observer-load.ts';
import type { DetectorMemoryUsage } from './result.ts';

const FEW_PEERS = 10;
const MIN_MANY_PEERS = 60;
/** What V8 adds or frees between two readings of the heap while it compiles, as measured. */
const HEAP_NOISE_BYTES = 40_000;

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

/** A virtual timer is as large as one of Node.js, which a test checks. */
export async function measureObserverMemory(
  subject: ObserverSubject,
  { heartbeats, maxPeers, time }: ObserverMemoryRequest,
): Promise<DetectorMemoryUsage> {
  const loads = new LoadStack(subject);
  // The first load stays to the end, and with it the compiled code.
  await loads.push(FEW_PEERS, heartbeats);
  const startedAt = getThreadCpuTime();
  await loads.push(FEW_PEERS, heartbeats);
  const affordable = Math.floor((FEW_PEERS * time) / (getThreadCpuTime() - startedAt));
  const peers = Math.max(MIN_MANY_PEERS, Math.min(maxPeers, affordable));
  await loads.push(peers, heartbeats);
  const ofMany = await loads.pop();
  const filled = { bytesPerPeer: divideGrowth(await loads.pop(), ofMany, peers), peers, heartbeats };
  const noise = HEAP_NOISE_BYTES / peers;
  if (peers >= maxPeers || filled.bytesPerPeer > 10 * noise) return filled;

  // More peers drown the noise, but get fewer heartbeats. That counts unless it leaves their windows half empty.
  const fewer = await loads.push(maxPeers, heartbeats, time);
  await loads.push(FEW_PEERS, fewer);
  const bytesPerPeer = divideGrowth(await loads.pop(), await loads.pop(), maxPeers);
  return bytesPerPeer < filled.bytesPerPeer - noise
    ? filled
    : { bytesPerPeer, peers: maxPeers, heartbeats: fewer };
}

function divideGrowth(bytesOfFew: number, bytesOfMany: number, manyPeers: number): number {
  return Math.max(0, Math.round((bytesOfMany - bytesOfFew) / (manyPeers - FEW_PEERS)));
}

/** Holds running observers. The size of each is what its release frees. */
class LoadStack {
  readonly #subject: ObserverSubject;
  readonly #loads: ObserverLoad[] = [];
  /** Keeps the names of the peers, which are no cost of the observer. */
  readonly #names: NodeId[][] = [];

  constructor(subject: ObserverSubject) {
    this.#subject = subject;
  }

  /** Returns the heartbeats that each peer got, which `maxTime` of CPU time can limit. */
  push(peers: number, heartbeats: number, maxTime: Ms = Number.POSITIVE_INFINITY): Promise<number> {
    const names = listRehearsedPeers(peers);
    this.#names.push(names);
    return hostTurns(() => {
      const load = new ObserverLoad(this.#subject, names);
      const deadline = getThreadCpuTime() + maxTime;
      let sent = 0;
      for (; sent < heartbeats && getThreadCpuTime() < deadline; sent++) load.advance(1);
      this.#loads.push(load);
      releaseLatestTimers();
      return sent;
    });
  }

  /** Releases the latest observer, and returns its bytes. */
  async pop(): Promise<number> {
    const held = await readSettledMemory();
    this.#loads.pop();
    return held - (await readSettledMemory());
  }
}
