/**
 * Redis Sentinel without split votes. The Sentinel on n3 has a quorum of 3, which it cannot reach while a
 * node is down, so it never starts a failover and only votes for the Sentinel on n2.
 */
import type { System } from '../../../catalogue/systems/model/define.ts';
import redisSentinel from '../../../catalogue/systems/redis-sentinel.ts';

const run = redisSentinel.run!;

const system: System = {
  ...redisSentinel,
  run: {
    ...run,
    start: (me, ...rest) =>
      run.start(me, ...rest).map((process) => {
        const configuration = process.files?.['sentinel.conf'];
        if (me.name !== 'n3' || configuration === undefined) return process;
        return {
          ...process,
          files: { 'sentinel.conf': configuration.replace(/^(sentinel monitor .*) 2$/m, '$1 3') },
        };
      }),
  },
};

export default system;
