/** Builds the subject of a trial for tests that do not load one. */
import type {
  ClusterSystemConfiguration,
  ConnectionSystemConfiguration,
  ProtocolConfiguration,
} from '../../base/model/candidate.ts';

export function buildTestProtocol(
  name: string,
  given: Partial<ProtocolConfiguration> = {},
): ProtocolConfiguration {
  return { kind: 'protocol', label: name, name, params: {}, ...given };
}

export function buildTestClusterSystem(
  given: Partial<ClusterSystemConfiguration> = {},
): ClusterSystemConfiguration {
  return {
    kind: 'cluster',
    label: 'redis',
    name: 'redis',
    params: {},
    counts: 'suspect',
    heartbeat: { interval: 100, transport: 'stream' },
    mode: 'live',
    hasClient: true,
    roles: [],
    announcesShutdown: false,
    ...given,
  };
}

export function buildTestConnectionSystem({
  interval = 500,
  ...given
}: Partial<ConnectionSystemConfiguration & { interval: number }> = {}): ConnectionSystemConfiguration {
  return {
    kind: 'connection',
    label: 'own',
    name: 'own',
    file: '/own.mjs',
    params: {},
    counts: 'suspect',
    heartbeat: { interval, transport: 'stream' },
    mode: 'live',
    timeout: 500,
    watchers: ['client'],
    clients: 1,
    commands: [],
    ...given,
  };
}
