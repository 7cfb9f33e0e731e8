// democracy elects the node with the highest weight, without a quorum. The settings are its defaults.
import { defineSystem, logLines, setting } from 'flatline';

export default defineSystem({
  settings: {
    interval: setting.duration('1s', 'Time between hellos.'),
    timeout: setting.duration('3s', 'Silence after which a peer is removed.'),
  },
  log: logLines({ suspicion: 'is down', suspect: [/(?<peer>\S+) is down/], trust: [/(?<peer>\S+) is up/] }),
  run: {
    members: 3,
    leads: [/^elected/],
    stepsDown: [/^resigned/],
    start(me, all, settings) {
      const peers = all.filter((other) => other !== me).map(({ address }) => address);
      const program = `${import.meta.dirname}/democracy-node.cjs`;
      return [{ command: ['node', program, JSON.stringify(settings), me.address, ...peers], ready: /^ready/ }];
    },
  },
});
