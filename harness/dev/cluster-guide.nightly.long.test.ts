/** Checks the fix that "Test your own cluster" gives for its example. `guides.long.test.ts` checks the failure. */
import { expect, test } from 'vitest';
import { run } from '../index.ts';
import { createGuideProject, editGuideExample } from './testing/guides.ts';

test('the membership example passes the suite once it sends heartbeats to peers that are down', async () => {
  const folder = createGuideProject('docs/clusters.md');
  editGuideExample(folder, 'peer.mjs', 'if (peer.isUp) socket.send', 'socket.send');
  const { json } = await run({
    suite: 'cluster',
    system: `${folder}/cluster.ts`,
    simulate: true,
    trials: 1,
    jobs: 1,
    out: folder,
    reporters: [],
  });
  expect(json.scenarios.flatMap(({ invalid }) => invalid)).toEqual([]);
  expect(json.scenarios).toHaveLength(18);
  const checks = json.scenarios.flatMap(({ checks }) => checks);
  expect(checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
});
