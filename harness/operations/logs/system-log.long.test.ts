import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { analyzeSystemLogs } from './system-log.ts';

/**
 * The directory with excerpts of real logs that users have posted. The excerpts are not part of this
 * repository.
 */
const FOLDER = join(import.meta.dirname, '../../../../shared/reference/inputs/logs');

const DAY = 86_400_000;

interface Expected {
  readonly system: string;
  /** For each suspicion, how long it lasted, or null if it did not end. */
  readonly lasted?: readonly (number | null)[];
  /** The values of settings that the log itself mentions. */
  readonly inForce?: Readonly<Record<string, number>>;
  /** The local operations that the log reports as slow, with their durations. */
  readonly slow?: Readonly<Record<string, number>>;
  readonly late?: number;
  /** The number of heartbeats, if the log has a line for every heartbeat. */
  readonly heartbeats?: number;
}

/**
 * The expected result for a suspicion of two days and 2 s. Logs with whole-second timestamps add one more
 * second.
 */
const twoDays: Expected = { system: 'akka', lasted: [2 * DAY + 2000] };
const twoDaysInSeconds: Expected = { system: 'akka', lasted: [2 * DAY + 3000] };
const threeInAWeek: Expected = { system: 'akka', lasted: [2000, 3000, 4000] };

const LOGS: Readonly<Record<string, Expected>> = {
  'akka-31429.log': {
    system: 'akka',
    slow: { 'sent its heartbeats late': 4007 },
    inForce: { 'heartbeat-interval': 1000 },
  },
  'akka-delayed-2s.log': {
    system: 'akka',
    lasted: [500],
    slow: { 'sent its heartbeats late': 3007 },
    inForce: { 'heartbeat-interval': 2000 },
  },
  'akka-two-days-iso.log': twoDaysInSeconds,
  'akka-two-days.log': twoDaysInSeconds,
  'akkanet-de.log': threeInAWeek,
  'akkanet-us.log': threeInAWeek,
  'consul-3141.log': { system: 'consul', lasted: [14_000] },
  'consul-5928-compose.log': { system: 'consul', lasted: [278_000] },
  'date-clf.log': twoDaysInSeconds,
  'date-compact.log': twoDays,
  'date-epoch.log': twoDays,
  'date-german.log': twoDays,
  'date-iso.log': twoDays,
  'date-tomcat.log': twoDays,
  'etcd-13352.log': { system: 'etcd', lasted: [null], slow: { 'served requests slowly': 2000 } },
  'etcd-500.log': {
    system: 'etcd',
    lasted: [800],
    inForce: { 'election-timeout': 5000, 'heartbeat-interval': 500 },
  },
  'etcd-6980.log': {
    system: 'etcd',
    lasted: [600],
    inForce: { 'election-timeout': 5000, 'heartbeat-interval': 100 },
  },
  'etcd-868.log': { system: 'etcd', late: 2 },
  'etcd-late-json.log': {
    system: 'etcd',
    slow: { 'sent its heartbeats late': 828 },
    inForce: { 'heartbeat-interval': 100 },
  },
  'hz-10683.log': {
    system: 'hazelcast',
    lasted: [null],
    inForce: { 'hazelcast.max.no.heartbeat.seconds': 300_000 },
  },
  'hz-274-debug.log': { system: 'hazelcast', heartbeats: 3 },
  'hz-3.8-back.log': {
    system: 'hazelcast',
    lasted: [11_000],
    inForce: { 'hazelcast.max.no.heartbeat.seconds': 300_000 },
  },
  'k8s-lease.log': { system: 'kubernetes', lasted: [null] },
  'kafka-4457.log': { system: 'kafka', lasted: [null] },
  'leases-556.log': { system: 'kubernetes:csi-sidecar', lasted: [null], heartbeats: 3 },
  'patroni-1631.log': { system: 'patroni', heartbeats: 5 },
  'patroni-2375.log': { system: 'patroni', lasted: [null] },
  'rabbitmq-1635.log': { system: 'rabbitmq', lasted: [2000], inForce: { heartbeat: 120_000 } },
  'redis-cluster-2875.log': { system: 'redis:cluster', lasted: [18_655] },
};

const read = (path: string, system: string) =>
  analyzeSystemLogs({
    logs: [path],
    system,
    signal: new AbortController().signal,
    out: join(createTestFolder(), 'log.fltrace'),
  });

test.skipIf(!existsSync(FOLDER)).each(Object.entries(LOGS))('%s', async (file, expected) => {
  const { system, lasted = [], inForce = {}, slow = {}, late = 0, heartbeats } = expected;
  const { history, recording } = await read(join(FOLDER, file), system);
  const { stated = [], today, suspicions, undated } = history;
  expect({
    // A whole-second timestamp adds 999 ms to a suspicion. Round that up to a full second.
    lasted: suspicions.map(
      (suspicion) => suspicion.lasted && suspicion.lasted + (suspicion.lasted % 1000 === 999 ? 1 : 0),
    ),
    inForce: Object.fromEntries(stated.map((name) => [name, today[name]])),
    slow: Object.fromEntries(
      (history.slow ?? []).map(({ what, longest = 0 }) => [what, Math.round(longest)]),
    ),
    late: history.late.count,
    heartbeats: recording?.heard,
    undated,
  }).toEqual({ lasted, inForce, slow, late, heartbeats, undated: undefined });
});

test.skipIf(!existsSync(FOLDER))('all of them are in the table', () => {
  expect(readdirSync(FOLDER).sort()).toEqual(Object.keys(LOGS).sort());
});
