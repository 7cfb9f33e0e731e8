import type { Member, RealSystem } from './shared/define.ts';

const nodeOf = ({ address }: Member): string => `pekko://Main@${address}:25520`;

/** Needs no code: Pekko's own main class starts an actor that does nothing, and the settings file makes a cluster of them. */
export const pekko: RealSystem = {
  install: {
    program: 'pekko',
    version: '1.1.3',
    maven: ['org.apache.pekko:pekko-cluster_2.13:1.1.3'],
    megabytes: 22,
  },
  members: 3,
  start: (me, all) => [
    {
      command: [
        'pekko',
        '-Xmx256m',
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
        '-Dconfig.file=application.conf',
        'org.apache.pekko.Main',
        'org.apache.pekko.actor.Props$EmptyActor',
      ],
      files: {
        'application.conf': [
          'pekko {',
          '  extensions = ["org.apache.pekko.cluster.Cluster"]',
          '  actor.provider = cluster',
          `  remote.artery.canonical { hostname = "${me.address}", port = 25520 }`,
          `  cluster.seed-nodes = [${all.map((one) => `"${nodeOf(one)}"`).join(', ')}]`,
          '}',
          '',
        ].join('\n'),
      },
      ready: /to \[Up\]|Welcome from/,
    },
  ],
  settle: 10_000,
  announcesShutdown: true,
};
