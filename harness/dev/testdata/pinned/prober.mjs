/** An observer that pings all its peers, and keeps their misses in the store. */
import { defineDetector } from 'flatline';

export default defineDetector({
  params: { misses: 3 },
  observer({ misses }, { peers, interval, suspect, trust, ping, store }) {
    async function probe(peer) {
      try {
        await ping(peer, { signal: AbortSignal.timeout(interval / 2) });
        store.set(peer, 0);
        trust(peer);
      } catch {
        store.set(peer, (store.get(peer) ?? 0) + 1);
        if (store.get(peer) >= misses) suspect(peer);
      }
    }
    setInterval(() => void Promise.all(peers.map(probe)), interval);
  },
});
