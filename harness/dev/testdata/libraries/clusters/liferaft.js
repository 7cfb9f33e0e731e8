// liferaft is a Raft that leaves the transport to its user. The settings are four times its defaults.
import { defineSystem, logLines, setting } from 'flatline';

export default defineSystem({
  settings: {
    heartbeat: setting.duration('200ms', 'Time between heartbeats of the leader.'),
    electionMin: setting.duration('600ms', 'Shortest election timeout.'),
    electionMax: setting.duration('1200ms', 'Longest election timeout.'),
  },
  log: logLines({ suspicion: 'is down', suspect: [/(?<peer>\S+) is down/], trust: [/(?<peer>\S+) is up/] }),
  run: {
    members: 3,
    judges: 'leader',
    leads: [/^state LEADER/],
    stepsDown: [/^state (FOLLOWER|CANDIDATE)/],
    start(me, all, settings) {
      const peers = all.filter((other) => other !== me).map(({ address }) => address);
      const program = `${import.meta.dirname}/liferaft-node.cjs`;
      return [{ command: ['node', program, JSON.stringify(settings), me.address, ...peers], ready: /^ready/ }];
    },
  },
});
