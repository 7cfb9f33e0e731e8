/** The registry of built-in protocols. To add a protocol, import it and list it under its name. */
import bfd from './bfd.ts';
import type { Pattern } from './define.ts';
import gossip from './gossip.ts';
import hierarchy from './hierarchy.ts';
import lease from './lease.ts';
import ping from './ping.ts';
import push from './push.ts';
import pushPull from './push-pull.ts';
import raft from './raft.ts';
import rapid from './rapid.ts';
import redisCluster from './redis-cluster.ts';
import ring from './ring.ts';
import star from './star.ts';
import swim from './swim.ts';

export const patterns: Readonly<Record<string, Pattern>> = {
  push,
  'push-pull': pushPull,
  ping,
  star,
  ring,
  hierarchy,
  gossip,
  swim,
  raft,
  lease,
  bfd,
  'redis-cluster': redisCluster,
  rapid,
};
