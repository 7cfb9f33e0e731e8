/** Observers whose peers can affect one another. `variant` plants one fault, or selects another correct design. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineDetector, z } from 'flatline';

/** The heartbeats that restore trust after the fourth flap, by variant. */
const DAMPED_HEARTBEATS = { damps: 500, 'damps-forever': Infinity };

/** Sweeps over its peers, and skips a sweep after its own pause. */
function sweeper(variant, { peers, interval, suspect, trust }) {
  const now = variant === 'wall-clock' ? () => Date.now() : () => performance.now();
  const seenAt = new Map(variant === 'optimistic' ? [] : peers.map((peer) => [peer, now()]));
  const streaks = new Map();
  const flaps = new Map();
  let sweptAt = now();
  let isBlind = false;
  if (variant === 'optimistic') peers.forEach(trust);
  setInterval(() => {
    const wasPaused = now() - sweptAt > 1.5 * interval;
    sweptAt = now();
    isBlind = wasPaused || (isBlind && variant === 'blind-after-pause');
    if (isBlind && variant !== 'unguarded') return;
    const silent = [...seenAt.keys()].filter((peer) => now() - seenAt.get(peer) > 3.5 * interval);
    if (variant === 'self-preserving' && silent.length > Math.max(1, peers.length / 2)) return;
    for (const peer of variant === 'hides' ? silent.slice(0, 1) : silent) {
      if (streaks.get(peer) > 0) flaps.set(peer, (flaps.get(peer) ?? 0) + 1);
      streaks.set(peer, 0);
      suspect(peer);
    }
  }, interval / 2);
  return {
    heartbeat(peer) {
      seenAt.set(peer, now());
      streaks.set(peer, (streaks.get(peer) ?? 0) + 1);
      const damped = flaps.get(peer) >= 4 ? DAMPED_HEARTBEATS[variant] : undefined;
      if (streaks.get(peer) >= (damped ?? (variant === 'slow-to-trust' ? 2 : 1))) trust(peer);
    },
  };
}

/** Probes in rounds, with at most two probes at once. */
function prober(variant, { peers, interval, suspect, trust, ping }) {
  const failures = new Map();
  const probe = async (peer, signal) => {
    try {
      await ping(peer, { signal });
      failures.set(peer, 0);
      trust(peer);
    } catch {
      if (failures.set(peer, (failures.get(peer) ?? 0) + 1).get(peer) >= 3) suspect(peer);
    }
  };
  const runRound = async () => {
    const queue = [...peers];
    const ofRound = variant === 'shared-deadline' ? AbortSignal.timeout(interval / 2) : undefined;
    const work = async () => {
      while (queue.length > 0) await probe(queue.shift(), ofRound ?? AbortSignal.timeout(interval / 2));
    };
    await Promise.all(variant === 'one-at-once' ? [work()] : [work(), work()]);
  };
  void (async () => {
    for (;;) await runRound().then(() => sleep(interval));
  })();
}

/** Keeps a timer for each peer, and starts it again if it fires late. */
function timers(variant, { peers, interval, suspect, trust }) {
  const timeout = 3.5 * interval;
  const running = new Map();
  const restart = (peer) => {
    const startedAt = performance.now();
    const expire = () => {
      if (performance.now() - startedAt < timeout + interval) suspect(peer);
      else if (variant !== 'drops-late-timer') restart(peer);
    };
    clearTimeout(running.get(peer));
    running.set(peer, setTimeout(expire, timeout));
  };
  peers.forEach(restart);
  return {
    heartbeat(peer) {
      restart(peer);
      trust(peer);
    },
  };
}

const DESIGNS = { sweeper, prober, timers };

export default defineDetector({
  params: { design: z.enum(Object.keys(DESIGNS)).default('sweeper'), variant: z.string().default('plain') },
  observer: ({ design, variant }, context) => DESIGNS[design](variant, context),
});
