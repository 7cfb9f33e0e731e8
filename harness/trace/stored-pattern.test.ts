import { expect, test } from 'vitest';
import type { PatternConfiguration } from '../base/model/candidate.ts';
import {
  buildTestClusterSystem,
  buildTestConnectionSystem,
  buildTestProtocol,
} from '../dev/testing/literal-patterns.ts';
import { hashCandidates } from './run-folder.ts';
import { type StoredPattern, withRestoredPattern, withStoredPattern } from './stored-pattern.ts';

const heartbeat = { interval: 100, transport: 'stream' } as const;
const CLUSTER = {
  label: 'redis',
  name: 'redis',
  params: {},
  counts: 'suspect',
  isProduct: true,
  heartbeat,
} as const;
const CONNECTION = {
  label: 'own',
  name: 'own',
  file: '/own.mjs',
  params: {},
  counts: 'suspect',
  isProduct: true,
  lacksClient: true,
  heartbeat,
  allowance: 3000,
} as const;
const declared = { duration: 3000, isEstimate: false };
const estimated = { duration: 3000, isEstimate: true };

/** Each stored form has its keys in the order in which released versions write them. */
const CASES: [string, PatternConfiguration, StoredPattern][] = [
  ['a protocol without an allowance', buildTestProtocol('ring'), { label: 'ring', name: 'ring', params: {} }],
  [
    'a protocol with every field',
    buildTestProtocol('own', {
      allowance: estimated,
      counts: 'dead',
      file: '/own.ts',
      params: { helpers: 1 },
    }),
    {
      label: 'own',
      name: 'own',
      file: '/own.ts',
      params: { helpers: 1 },
      counts: 'dead',
      allowance: 3000,
      isAllowanceEstimate: true,
    },
  ],
  [
    'a model',
    { kind: 'model', label: 'model of redis', name: 'push', params: {}, heartbeat },
    { label: 'model of redis', name: 'push', params: {}, heartbeat },
  ],
  ['a plain cluster', buildTestClusterSystem(), CLUSTER],
  [
    'a cluster with a leader',
    buildTestClusterSystem({ roles: ['leader'] }),
    { ...CLUSTER, judgesLeader: true },
  ],
  [
    'a cluster with a controller',
    buildTestClusterSystem({ roles: ['controller'] }),
    { ...CLUSTER, oneJudges: true },
  ],
  [
    'a cluster with every flag',
    buildTestClusterSystem({
      mode: 'virtual',
      hasClient: false,
      roles: ['leader', 'controller'],
      announcesShutdown: true,
      version: '7.2',
      lossMitigations: { 'restart-without-data': 'Keep the data.' },
      defaultsNotice: 'It runs with its defaults.',
      allowance: estimated,
    }),
    {
      ...CLUSTER,
      allowance: 3000,
      isAllowanceEstimate: true,
      defaultsNotice: 'It runs with its defaults.',
      lacksClient: true,
      version: '7.2',
      judgesLeader: true,
      oneJudges: true,
      lossMitigations: { 'restart-without-data': 'Keep the data.' },
      announcesShutdown: true,
      virtualTime: true,
    },
  ],
  [
    'a live connection',
    buildTestConnectionSystem({ interval: 100, allowance: declared }),
    { ...CONNECTION, connection: { interval: 100, timeout: 500, watchers: ['client'] } },
  ],
  [
    'a simulated connection with several clients and a command',
    buildTestConnectionSystem({
      interval: 100,
      allowance: declared,
      mode: 'virtual',
      clients: 3,
      commands: ['server'],
    }),
    {
      ...CONNECTION,
      connection: { interval: 100, timeout: 500, watchers: ['client'], clients: 3, commands: ['server'] },
      virtualTime: true,
    },
  ],
];

test.each(CASES)('%s is stored with the same bytes as ever, and restored whole', (_, pattern, stored) => {
  const json = JSON.stringify({ seed: 1, pattern: stored, repetition: 0 });
  expect(JSON.stringify(withStoredPattern({ seed: 1, pattern, repetition: 0 }))).toBe(json);
  expect(withRestoredPattern(JSON.parse(json))).toStrictEqual({ seed: 1, pattern, repetition: 0 });
});

test('a candidate without a pattern gets none', () => {
  expect(withRestoredPattern(withStoredPattern({ label: 'phi' }))).toStrictEqual({ label: 'phi' });
});

test('candidates have the hash that released versions give them', () => {
  const candidates = CASES.map(([label, pattern]) => ({ label, detector: 'fixed', params: {}, pattern }));
  expect(hashCandidates(candidates)).toBe('50c1d36dc5ee2f251feb8c55ec7babb19e87b92310baca956d23f1d9332471ac');
});
