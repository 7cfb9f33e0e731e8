// node-discover promotes the oldest node, without a quorum. The settings are its defaults.
import { defineSystem, logLines, setting } from 'flatline';

export default defineSystem({
  settings: {
    helloInterval: setting.duration('1s', 'Time between hellos.'),
    checkInterval: setting.duration('2s', 'Time between checks for silent peers.'),
    nodeTimeout: setting.duration('2s', 'Silence after which a peer is removed.'),
  },
  log: logLines({ suspicion: 'is down', suspect: [/(?<peer>\S+) is down/], trust: [/(?<peer>\S+) is up/] }),
  run: {
    members: 3,
    leads: [/^promoted/],
    stepsDown: [/^demoted/],
    start(me, all, settings) {
      const peers = all.filter((other) => other !== me).map(({ address }) => address);
      const program = `${import.meta.dirname}/node-discover-node.cjs`;
      return [{ command: ['node', program, JSON.stringify(settings), me.address, ...peers], ready: /^ready/ }];
    },
  },
});
