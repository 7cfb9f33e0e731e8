import { expect, test } from 'vitest';
import redis from '../../../catalogue/systems/redis.ts';
import { LogMilestoneListener } from './listen.ts';

const NODE = 'b'.repeat(40);

test.each([
  "Failover election won: I'm the new master.",
  `A failover occurred in shard ${NODE}; node ${NODE} () lost 5461 slot(s) to node ${NODE} () with a config epoch of 7`,
])('a Redis Cluster log shows the takeover: %s', (promotion) => {
  let now = 1000;
  const listener = new LogMilestoneListener(0, redis.variants.cluster, {
    now: () => now,
    at: () => () => undefined,
  });
  listener.hear(`7:S 01 Dec 2026 08:00:10.100 * Marking node ${NODE} () as failing (quorum reached).`);
  now = 1800;
  listener.hear(`7:S 01 Dec 2026 08:00:10.900 * ${promotion}`);
  expect(listener.milestones).toMatchObject([
    { what: 'noticed', at: 1000 },
    { what: 'took over', at: 1800 },
  ]);
});
