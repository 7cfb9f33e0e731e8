/** Tests what a trace does and does not prove about a target. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tuneFromTraces } from '../../../app/api/tune.ts';
import { HOUR, MINUTE } from '../../../base/util/units.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { buildTestObservation, buildTestTrace, writeTestTrace } from '../../../dev/testing/traces.ts';
import { buildSystemRecommendationReport } from '../reports/advice.ts';
import { buildDetectorRecommendationReport } from '../reports/recommendation.ts';

const STARTED_AT = Date.UTC(2026, 10, 2, 8);

function observe(from, interval, { start = 0, until }, isLost = () => false) {
  const beats = Array.from({ length: (until - start) / interval + 1 }, (_, seq) => {
    const sentAt = start + seq * interval;
    return { seq, sentAt, ...(!isLost(sentAt) && { at: sentAt }) };
  });
  return buildTestObservation(beats, { link: { from, to: 'observer' }, from: start, until });
}

function tune(observations, interval, options) {
  const trace = join(createTestFolder(), 'x.fltrace');
  writeTestTrace(trace, buildTestTrace(observations, { about: { interval, startedAt: STARTED_AT } }));
  return tuneFromTraces({ trace, detectors: ['fixed'], jobs: 1, ...options });
}

/** 25 links with a heartbeat every 15 minutes. One of them has an outage of three hours. */
const observeFleet = (until) =>
  Array.from({ length: 25 }, (_, i) =>
    observe(`n${i}`, 15 * MINUTE, { until }, (at) => i === 3 && at > 4 * HOUR && at < 7 * HOUR),
  );

test('with too few blocks of time to allow one false positive, the answer is a guess', async () => {
  const targets = ['false_positive_rate < 1/day'];
  const short = await tune(observeFleet(12 * HOUR), 15 * MINUTE, { targets });
  expect(short).toMatchObject({ decision: 'too little data', guess: 0, needed: 24 * HOUR });
  const long = await tune(observeFleet(24 * HOUR), 15 * MINUTE, { targets });
  expect([long.decision, long.decidingGap]).toEqual(['change', undefined]);
  expect(long.rows[long.recommended].point.params.timeout).toBeLessThan(HOUR);
});

test('a setting without a false positive is still proven by few blocks', async () => {
  const options = { targets: ['false_positive_rate < 1/day'], from: ['fixed:4h'] };
  expect((await tune(observeFleet(12 * HOUR), 15 * MINUTE, options)).decision).toBe('keep');
});

test('a limit per cluster is divided among the links of the trace, unless nodes are given', async () => {
  const decide = async (target, nodes) => {
    const options = { targets: [`false_positive_rate < ${target} per cluster`], from: ['fixed:4h'], nodes };
    return (await tune(observeFleet(12 * HOUR), 15 * MINUTE, options)).decision;
  };
  // Half a day without a false positive proves a rate of 6 per day.
  expect(await decide('7/day')).toBe('keep');
  expect(await decide('5/day')).toBe('too little data');
  expect(await decide('7/day', 50)).toBe('too little data');
});

test('a break adds nothing to the length of a trace', async () => {
  const parts = [0, 100 * HOUR].map((start) => observe('n1', 1000, { start, until: start + 2 * HOUR }));
  const result = await tune(parts, 1000, { system: 'patroni', detectors: undefined });
  expect(result).toMatchObject({ decision: 'too little data', length: 4 * HOUR, observedTime: 4 * HOUR });
});

test.each([
  ['adds no false positive', 3000, [], 'change'],
  ['adds one', 12_000, [], 'no setting'],
  ['would add one if gaps were twice as long', 7000, [], 'no setting'],
  ['adds one that a target accepts', 12_000, ['false_positive_rate < 1/h'], 'change'],
])('decides on a faster value that %s', async (_, gap, budget, decision) => {
  const link = observe('n1', 1000, { until: 24 * HOUR }, (at) => at > HOUR && at < HOUR + gap);
  const targets = ['detection_time p(99) < 10s', ...budget];
  const result = await tune([link], 1000, {
    system: 'akka:acceptable-heartbeat-pause=30s',
    targets,
    detectors: undefined,
  });
  expect(result.decision).toBe(decision);
  const { title } = buildSystemRecommendationReport(result, systems.akka);
  expect(title).toMatch(decision === 'change' ? /^Change / : /^Add a target on false_positive_rate/);
});

const listTexts = ({ sections }) => sections[0].blocks.map(({ text }) => text ?? '').join('\n');

test('the gap that a guess had to tolerate is named with its time', async () => {
  const result = await tune(observeFleet(12 * HOUR), 15 * MINUTE, {
    targets: ['false_positive_rate < 1/day'],
  });
  expect(result.decidingGap).toEqual({ node: 'n3', at: 4 * HOUR, length: 3 * HOUR, others: 30 * MINUTE });
  expect(listTexts(buildDetectorRecommendationReport(result))).toContain(
    'One gap decides this answer: 3 h without a heartbeat from n3, on Mon 02 Nov at 12:00 UTC.',
  );
});

test('a gap that leaves no answer is named with its real time, also after a break', async () => {
  const isLost = (at) => at > 101 * HOUR && at < 111 * HOUR;
  const parts = [0, 100 * HOUR].flatMap((start) =>
    ['n1', 'n2'].map((node) =>
      observe(node, 10_000, { start, until: start + 12 * HOUR }, start ? isLost : undefined),
    ),
  );
  const targets = ['false_positive_rate < 1/month', 'detection_time p(99) < 1m'];
  const result = await tune(parts, 10_000, { system: 'spark', targets, detectors: undefined });
  expect([result.changes, result.guess, result.decidingGap?.at]).toEqual([{}, undefined, 101 * HOUR]);
  expect(listTexts(buildSystemRecommendationReport(result, systems.spark))).toContain(
    'on Fri 06 Nov at 13:00 UTC',
  );
});

test('two gaps of a similar length decide nothing alone', async () => {
  const links = observeFleet(12 * HOUR).with(
    5,
    observe('n5', 15 * MINUTE, { until: 12 * HOUR }, (at) => at > 8 * HOUR && at < 10 * HOUR),
  );
  expect(
    (await tune(links, 15 * MINUTE, { targets: ['false_positive_rate < 1/day'] })).decidingGap,
  ).toBeUndefined();
});
