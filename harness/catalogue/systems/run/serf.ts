import type { RealSystemDefinition } from './shared/define.ts';

export function defineRealSerfSystem(profile: 'lan' | 'wan' | 'local'): RealSystemDefinition {
  return {
    install: {
      program: 'serf',
      version: '0.10.2',
      go: 'github.com/hashicorp/serf/cmd/serf',
      megabytes: 16,
    },
    members: 5,
    fixed: 'Serf supports only the profiles memberlist, memberlist:wan and memberlist:local',
    start(node, nodes) {
      const [first, second] = nodes;
      const other = node === first ? second : first;
      return [
        {
          // The agent uses `-retry-join`, because with `-join` it exits if the other node is not up yet.
          command: [
            'serf',
            'agent',
            `-profile=${profile}`,
            `-node=${node.name}`,
            `-bind=${node.address}:7946`,
            '-log-level=debug',
            `-retry-join=${other!.address}`,
            '-retry-interval=1s',
            '-config-file=serf.json',
          ],
          // By default, Serf leaves the cluster only on SIGINT, and SIGTERM ends it like a crash.
          files: { 'serf.json': '{ "leave_on_terminate": true }\n' },
          ready: /Serf agent starting/,
        },
      ];
    },
    settle: 5000,
    announcesShutdown: true,
  };
}
