import { logLines } from './logs/lines.ts';
import { recoveryByElection } from './model/crash-effect.ts';
import { defineSystem, millisecondsSetting } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { realMongodbSystem } from './run/mongodb.ts';

export default defineSystem({
  title: 'MongoDB replica sets',
  version: 'repl_set_config.cpp, several versions',
  source: 'heartbeatTimeoutSecs, electionTimeoutMillis, electionTimeoutOffsetLimitFraction',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: recoveryByElection('the primary'),
  settings: {
    'settings.electionTimeoutMillis': millisecondsSetting(
      '10s',
      'Time without contact with the primary before a secondary calls an election.',
      {
        tune: ['3s', '5s', '8s', '10s', '12s', '15s', '20s', '30s'],
        path: ['settings.electionTimeoutMillis', 'electionTimeoutMillis'],
      },
    ),
  },
  unmodelled: [
    unmodelledKey('heartbeatIntervalMillis', 'It sets the time between heartbeats', { unless: ['2000'] }),
    unmodelledKey(
      'electionTimeoutOffsetLimitFraction',
      'It sets the random delay that is added to the election timeout',
      { unless: ['0.15'] },
    ),
    unmodelledKey('protocolVersion', 'Version 0 uses heartbeatTimeoutSecs instead of electionTimeoutMillis', {
      when: ['0'],
    }),
  ],
  // Each secondary adds a random delay of up to 15% to the election timeout.
  model: ({ 'settings.electionTimeoutMillis': timeout }) => ({
    interval: 2000,
    use: 'fixed',
    with: { timeout, check: 0.15 * timeout },
  }),
  limits: 'none',
  note: 'Change the setting with rs.reconfig().',
  log: logLines({
    suspicion: 'Member is now in state DOWN',
    suspect: [/"Member is now in state DOWN".*"hostAndPort":"(?<peer>[^"]+)"/],
    trust: [/"Member is in new state".*"hostAndPort":"(?<peer>[^"]+)"/],
    promotions: [/"Member is in new state".*"newState":"PRIMARY"/],
  }),
  run: realMongodbSystem,
});
