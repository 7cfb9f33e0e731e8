/** A registry and a prober that watch all peers in one instance. `bug` plants one fault. */
import { readFile } from 'node:fs/promises';
import { setInterval as every, setTimeout as sleep } from 'node:timers/promises';
import { defineDetector, z } from 'flatline';

const OLD_HEARTBEATS = 70_000;

function registry({ timeout, bug }, { suspect, trust }) {
  const timers = new Map();
  const counts = new Map();
  const history = [];
  return {
    heartbeat(peer) {
      const key = bug === 'shared-timer' ? 'all' : peer;
      const isOld = counts.set(peer, (counts.get(peer) ?? 0) + 1).get(peer) > OLD_HEARTBEATS;
      const heardAt = Date.now();
      if (bug === 'throws-when-old' && isOld) throw new RangeError('counter overflow');
      if (bug === 'reads-file') void readFile(import.meta.filename);
      if (bug === 'leaks-timers') setTimeout(() => {}, 2e9);
      if (bug === 'leaks-memory') history.push({ heardAt });
      if (bug === 'blocks') for (const until = Date.now() + 400; Date.now() < until;);
      const expire = async () => {
        await Promise.resolve();
        if (bug === 'exits') process.exit(0);
        if (bug === 'rejects') throw new Error('no webhook');
        if (bug !== 'rechecks-once' || Date.now() - heardAt >= timeout) suspect(peer);
      };
      clearTimeout(timers.get(key));
      const delay = bug === 'slow-when-old' && isOld ? 10 * timeout : timeout;
      timers.set(
        key,
        setTimeout(() => void expire(), delay),
      );
      trust(peer);
    },
  };
}

function prober({ misses, patience, bug }, { peers, interval, suspect, trust, ping }) {
  const failures = new Map();
  const probe = async (peer) => {
    if (bug === 'drops-suspects' && failures.get(peer) >= misses) return;
    try {
      await ping(peer, { signal: AbortSignal.timeout(patience * interval) });
      if (bug !== 'no-reset' || failures.get(peer) >= misses) failures.set(peer, 0);
      trust(peer);
    } catch {
      if (failures.set(peer, (failures.get(peer) ?? 0) + 1).get(peer) >= misses) suspect(peer);
    }
  };
  void (async () => {
    for await (const _ of every(interval)) await Promise.all(peers.map(probe));
  })();
}

/** Trusts heartbeats, and asks a silent peer before it gives up. Its first ping comes late. */
function confirming({ timeout }, { suspect, trust, ping }) {
  const confirm = (peer) =>
    ping(peer, { signal: AbortSignal.timeout(timeout) }).then(
      () => trust(peer),
      () => suspect(peer),
    );
  return registry({ timeout }, { suspect: confirm, trust });
}

/** Counts its lives in the store, and in life `n` suspects the peer `n<n>` for a second. */
function remembering(_, { peers, suspect, trust, store }) {
  const record = store.get('record') ?? { lives: 0 };
  record.lives++;
  store.set('record', record);
  const peer = peers[record.lives - 1];
  // Only a store that does not copy would keep this.
  record.lives += 10;
  peers.forEach(trust);
  void sleep(1500)
    .then(() => suspect(peer))
    .then(() => sleep(500))
    .then(() => trust(peer));
  return { heartbeat() {} };
}

const DESIGNS = { registry, prober, confirming, remembering };

export default defineDetector({
  params: {
    timeout: '2500ms',
    misses: z.number().int().positive().default(3),
    patience: z.number().positive().default(0.5),
    design: z.enum(Object.keys(DESIGNS)).default('registry'),
    bug: z.string().default('none'),
  },
  grid: () => ({ misses: [2, 3, 5] }),
  observer: (params, context) => DESIGNS[params.design](params, context),
});
