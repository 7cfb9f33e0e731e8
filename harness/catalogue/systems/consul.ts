import { defineRaftMultiplierSystem } from './hashicorp-raft.ts';
import { defineMemberlistSystem } from './memberlist.ts';
import type { System } from './model/define.ts';

const embedder = {
  version: 'consul@00ca99b and @01e0b23',
  source: 'agent/config/default.go; agent/consul/config.go',
};
const names = { interval: 'probe_interval', timeout: 'probe_timeout', multiplier: 'suspicion_mult' };
const file = {
  name: 'consul.hcl',
  format: 'hcl',
  own: /^[\s{"]*(?:server"?\s*[=:]|gossip_[lw]an\b|bootstrap_expect\b|retry_join\b)/m,
  note: 'Apply the change with a rolling restart of the agents.',
} as const;

export default {
  ...defineMemberlistSystem({
    title: 'Consul on a LAN',
    interval: '1s',
    timeout: '500ms',
    multiplier: 4,
    embedder,
    names,
    pool: 'lan',
    place: 'gossip_lan',
    file,
  }),
  variants: {
    wan: defineMemberlistSystem({
      title: 'Consul across a WAN',
      interval: '5s',
      timeout: '3s',
      multiplier: 6,
      embedder,
      names,
      pool: 'wan',
      place: 'gossip_wan',
      file,
    }),
    dev: defineMemberlistSystem({
      title: 'Consul with -dev',
      interval: '100ms',
      timeout: '100ms',
      multiplier: 3,
      embedder,
      names,
      pool: 'lan',
      place: 'gossip_lan',
      file,
    }),
    servers: defineRaftMultiplierSystem(
      { default: 5, path: 'performance.raft_multiplier', scalesCommitTimeout: false },
      {
        title: 'Consul servers (Raft)',
        version: embedder.version,
        source: `${embedder.source}; agent/config/builder.go`,
        file,
      },
    ),
  },
} satisfies System;
