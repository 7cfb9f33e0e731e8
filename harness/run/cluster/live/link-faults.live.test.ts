/** Toxiproxy delays and drops heartbeats. A busy host can only make them later, so no test limits a delay. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildFaultScenario, runScenariosInCluster } from '../../../dev/testing/clusters.ts';
import { listLostSendTimes } from '../../../dev/testing/fault-checks.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../../trace/run-traces.ts';

const HEARTBEAT_BYTES = 500;
/** Toxiproxy accepts only whole milliseconds. */
const ROUNDING_MS = 1;
/** Each fault has a sender of its own. */
const FAULTS_BY_TRANSPORT = {
  oneshot: [
    { fault: 'loss', rate: '50%' },
    { fault: 'latency', delay: '800ms' },
    { fault: 'ramp', end: '1s', steps: 4 },
    { fault: 'spike', peak: '1s', steps: 4 },
    { fault: 'flapping', kind: 'drop', down: '2s', up: '1s' },
  ],
  stream: [
    { fault: 'partition', kind: 'hold' },
    { fault: 'bandwidth', kilobytesPerSecond: 1 },
  ],
};

const folder = mkdtempSync(join(tmpdir(), 'flatline-link-faults-'));
/** What each fault's link carried, and the spans in which the fault was certainly active. */
const linksByFault = new Map();

beforeAll(async () => {
  const scenarios = Object.entries(FAULTS_BY_TRANSPORT).map(([transport, faults]) => {
    const aimed = faults.map((fault, i) => ({ ...fault, from: `n${i + 1}`, to: 'observer', for: '8s' }));
    const topology = { shape: 'star', senders: faults.length };
    const heartbeat = { interval: '200ms', transport, bytes: HEARTBEAT_BYTES };
    return [transport, buildFaultScenario(aimed, { topology, heartbeat }, '13s')];
  });
  const { run } = await runScenariosInCluster('live', Object.fromEntries(scenarios), folder);
  for (const [transport, faults] of Object.entries(FAULTS_BY_TRANSPORT)) {
    const [trial] = new ScenarioTraceReader(scenarioTracePath(run.folder, transport)).trials();
    for (const [i, { fault }] of faults.entries())
      linksByFault.set(fault, readLink(trial, `n${i + 1}`, fault));
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

function readLink({ observations, faultRecords, plan }, sender, fault) {
  const observation = observations.find(({ link }) => link.from === sender);
  const { at, sentAt } = observation.heard;
  const spans = faultRecords
    .filter(({ faultEvent }) => plan.faultEvents[faultEvent].fault === fault)
    .map(({ faultEvent, began, ended }) => ({
      from: began[1],
      until: ended[0],
      impairment: plan.faultEvents[faultEvent].effect.impairment,
    }));
  expect(spans).not.toEqual([]);
  const heard = Array.from(at, (arrival, row) => ({ at: arrival, sentAt: sentAt[row] }));
  return { heard, lost: listLostSendTimes(observation), spans };
}

function listCarriedWithin(heard, { from, until }) {
  return heard.filter(({ sentAt, at }) => sentAt > from && at < until);
}

test.each(['latency', 'ramp', 'spike'])('no heartbeat is faster than the %s allows', (fault) => {
  const { heard, spans } = linksByFault.get(fault);
  expect(heard.some(({ sentAt, at }) => at - sentAt > 500)).toBe(true);
  for (const span of spans) {
    for (const { sentAt, at } of listCarriedWithin(heard, span))
      expect(at - sentAt).toBeGreaterThanOrEqual(span.impairment.delay - ROUNDING_MS);
  }
});

test('loss drops some heartbeats, and not all', () => {
  const { heard, lost, spans } = linksByFault.get('loss');
  expect(lost).not.toEqual([]);
  expect(listCarriedWithin(heard, spans[0])).not.toEqual([]);
});

test('a flapping link carries nothing while it is down', () => {
  const { heard, lost, spans } = linksByFault.get('flapping');
  expect(lost).not.toEqual([]);
  expect(spans.map((span) => listCarriedWithin(heard, span))).toEqual([[], [], []]);
});

test('held heartbeats all arrive after the partition, in order', () => {
  const { heard, lost, spans } = linksByFault.get('partition');
  expect(listCarriedWithin(heard, spans[0])).toEqual([]);
  expect(lost).toEqual([]);
  expect(heard).toEqual(heard.toSorted((a, b) => a.sentAt - b.sentAt));
  expect(heard.at(-1).sentAt).toBeGreaterThan(spans[0].until);
});

test('a link of 1 kB/s carries at most one byte in a millisecond', () => {
  const {
    heard,
    spans: [span],
  } = linksByFault.get('bandwidth');
  const bytes = listCarriedWithin(heard, span).length * HEARTBEAT_BYTES;
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThanOrEqual(span.until - span.from + HEARTBEAT_BYTES);
});
