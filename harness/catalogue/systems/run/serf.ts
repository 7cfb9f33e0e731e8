import type { RealSystem } from './shared/define.ts';

export function serf(profile: 'lan' | 'wan' | 'local'): RealSystem {
  return {
    install: {
      program: 'serf',
      version: '0.10.2',
      go: 'github.com/hashicorp/serf/cmd/serf',
      megabytes: 16,
    },
    members: 5,
    fixed: 'Serf supports only the profiles memberlist, memberlist:wan and memberlist:local',
    start(me, all) {
      const [first, second] = all;
      const other = me === first ? second : first;
      return [
        {
          // `-join` ends the agent if the other is not up yet
          command: [
            'serf',
            'agent',
            `-profile=${profile}`,
            `-node=${me.name}`,
            `-bind=${me.address}:7946`,
            '-log-level=debug',
            `-retry-join=${other!.address}`,
            '-retry-interval=1s',
          ],
          ready: /Serf agent starting/,
        },
      ];
    },
    settle: 5000,
  };
}
