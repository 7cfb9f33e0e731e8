/** The observers of the benchmark. They use only the timers that a library of fake timers replaces. */
import * as z from 'zod';
import { type DetectorDefinition, defineDetector } from '../../../base/detector.ts';
import type { Observer, ObserverContext } from '../../../base/observer.ts';

const TIMEOUT_MS = 2500;
const PROBE_TIMEOUT_MS = 500;
const MAX_MISSES = 3;

function startRegistry({ suspect, trust }: ObserverContext): Observer {
  const timers = new Map<string, NodeJS.Timeout>();
  return {
    heartbeat(peer) {
      clearTimeout(timers.get(peer));
      timers.set(peer, setTimeout(suspect, TIMEOUT_MS, peer));
      trust(peer);
    },
  };
}

function startProber({ peers, interval, suspect, trust, ping }: ObserverContext): Observer {
  const misses = new Map<string, number>();
  const probe = async (peer: string): Promise<void> => {
    const late = Promise.withResolvers<false>();
    const timer = setTimeout(late.resolve, PROBE_TIMEOUT_MS, false);
    const isAnswered = await Promise.race([ping(peer).then(() => true), late.promise]);
    clearTimeout(timer);
    misses.set(peer, isAnswered ? 0 : (misses.get(peer) ?? 0) + 1);
    if (isAnswered) trust(peer);
    else if (misses.get(peer)! >= MAX_MISSES) suspect(peer);
  };
  setInterval(() => {
    for (const peer of peers) void probe(peer);
  }, interval);
  return {};
}

export const DESIGNS = { registry: startRegistry, prober: startProber };
export type Design = keyof typeof DESIGNS;

const definition: DetectorDefinition = defineDetector({
  params: { design: z.enum(['registry', 'prober']).default('registry') },
  observer: ({ design }, context) => DESIGNS[design](context),
});

export default definition;
