import type { Member, RealSystemDefinition } from './shared/define.ts';

const actorSystemAddress = ({ address }: Member): string => `pekko://Main@${address}:25520`;

/**
 * Starts a Pekko cluster without any application code. On each node, Pekko's own main class runs an empty
 * actor, and the settings file joins the nodes into a cluster.
 */
export const realPekkoSystem: RealSystemDefinition = {
  install: {
    program: 'pekko',
    version: '1.1.3',
    maven: ['org.apache.pekko:pekko-cluster_2.13:1.1.3'],
    megabytes: 22,
  },
  members: 3,
  start: (node, nodes) => [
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
          `  remote.artery.canonical { hostname = "${node.address}", port = 25520 }`,
          `  cluster.seed-nodes = [${nodes.map((peer) => `"${actorSystemAddress(peer)}"`).join(', ')}]`,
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
