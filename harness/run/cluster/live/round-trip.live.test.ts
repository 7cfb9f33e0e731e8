/**
 * Real processes ping and answer through Toxiproxy, and are compared with their simulation. A busy host can only
 * make a reply later, so no test limits a delay.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { linkName } from '../../../base/model/cluster.ts';
import { buildFaultScenario, runScenariosInCluster } from '../../../dev/testing/clusters.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../../trace/run-traces.ts';

const TRANSPORTS = ['oneshot', 'stream'];
/** Each fault has a peer of its own. */
const FAULTS = [
  { fault: 'loss', rate: '30%', from: 'n1', to: 'observer', ways: 'both' },
  { fault: 'loss', rate: '50%', from: 'observer', to: 'n2' },
  { fault: 'pause', node: 'n3', at: '2s', for: '2s' },
  { fault: 'partition', from: 'n4', to: 'observer', at: '2s', for: '2s' },
  { fault: 'crash', node: 'n4', at: '10s' },
];
const DETECTORS = [{ use: 'missed', with: { mode: 'ping', misses: 3, grace: '500ms' }, grid: {} }];

const folder = mkdtempSync(join(tmpdir(), 'flatline-round-trip-'));
const trials = new Map();

beforeAll(async () => {
  const scenarios = TRANSPORTS.map((transport) => {
    const heartbeat = { interval: '100ms', transport, roundTrip: true };
    return [
      transport,
      buildFaultScenario(FAULTS, { topology: { shape: 'star', senders: 4 }, heartbeat }, '13s'),
    ];
  });
  for (const cluster of ['simulated', 'live']) {
    const { run } = await runScenariosInCluster(cluster, Object.fromEntries(scenarios), folder, DETECTORS);
    for (const transport of TRANSPORTS) {
      const [trial] = new ScenarioTraceReader(scenarioTracePath(run.folder, transport)).trials();
      trials.set(`${cluster} ${transport}`, trial);
    }
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

function readPeer(trial, peer) {
  const { heard, lost, opinions } = trial.observations.find(({ link }) => link.from === peer);
  const rows = [...heard.at].map((at, i) => ({ sentAt: heard.sentAt[i], at }));
  return { rows, lost: [...lost.sentAt], opinions: opinions[0] };
}

/** Returns the span in which a fault was certainly active. */
function findSpan({ faultRecords, plan }, fault) {
  const { began, ended } = faultRecords.find(
    ({ faultEvent }) => plan.faultEvents[faultEvent].fault === fault,
  );
  return { from: began[1], until: ended[0] };
}

/** Returns the fraction of a link's messages in the first 10 s of loss that were dropped, or took a retransmission. */
function measureLoss({ messages }, name) {
  const { heard, lost } = messages.find(({ link }) => linkName(link) === name);
  const isCounted = (sentAt) => sentAt > 1500 && sentAt < 11_500;
  const delays = [...heard.at].flatMap((at, i) => (isCounted(heard.sentAt[i]) ? at - heard.sentAt[i] : []));
  const dropped = lost.sentAt.filter(isCounted).length;
  const sent = delays.length + dropped;
  return { dropped: dropped / sent, late: delays.filter((delay) => delay >= 95).length / sent };
}

describe.each(
  ['live', 'simulated'].flatMap((cluster) => TRANSPORTS.map((transport) => [cluster, transport])),
)('%s round trips on %s', (cluster, transport) => {
  const getTrial = () => trials.get(`${cluster} ${transport}`);

  test.each([
    ['observer-n1', 0.3],
    ['n1-observer', 0.3],
    ['observer-n2', 0.5],
  ])('loss hits %s', (link, rate) => {
    const { dropped, late } = measureLoss(getTrial(), link);
    if (transport === 'oneshot') expect(Math.abs(dropped - rate)).toBeLessThan(0.25);
    else expect([dropped, late > 0.05]).toEqual([0, true]);
  });

  test('loss of the pings spares the replies', () => {
    expect(measureLoss(getTrial(), 'n2-observer').dropped).toBe(0);
  });

  test('a paused peer answers the waiting pings when it resumes', () => {
    const { from, until } = findSpan(getTrial(), 'pause');
    const { rows, lost } = readPeer(getTrial(), 'n3');
    const waiting = rows.filter(({ sentAt }) => sentAt > from + 100 && sentAt < until);
    expect(waiting.length).toBeGreaterThan(5);
    expect(waiting.filter(({ at }) => at < until)).toEqual([]);
    expect(lost.filter((sentAt) => sentAt < until)).toEqual([]);
  });

  test('a partition drops the pings, or keeps them for TCP to retransmit', () => {
    const { from, until } = findSpan(getTrial(), 'partition');
    const { rows, lost } = readPeer(getTrial(), 'n4');
    const isCut = (sentAt) => sentAt > from && sentAt < until - 500;
    const answered = rows.filter(({ sentAt }) => isCut(sentAt));
    expect(answered.filter(({ at }) => at < until)).toEqual([]);
    expect([answered.length > 0, lost.some(isCut)]).toEqual([
      transport === 'stream',
      transport === 'oneshot',
    ]);
  });
});

test.each(TRANSPORTS)('the live observer counts the pings to a crashed peer on %s', (transport) => {
  const trial = trials.get(`live ${transport}`);
  const { rows, opinions } = readPeer(trial, 'n4');
  const { sentAt, at } = rows.at(-1);
  const lastPing = sentAt + 100 * Math.floor((at - sentAt) / 100);
  const { state, exact } = opinions.at(-1);
  // A host that stalls the observer postpones its pings.
  const stalled = trial.observations[0].stalls.reduce(
    (sum, stall) => sum + (stall.until > at ? stall.until - stall.from : 0),
    0,
  );
  expect(state).toBe('suspect');
  expect(exact - lastPing).toBeGreaterThan(799.99);
  expect(exact - lastPing).toBeLessThan(800.01 + stalled);
});
