import { expect, test } from 'vitest';
import type { Transport } from '../../harness/base/model/cluster.ts';
import type { Traffic } from '../../harness/base/result/row.ts';
import type { Result } from '../../harness/base/result.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { findIntervalSweeps } from '../../harness/judge/scoring/conclusions/frontier.ts';
import {
  computeWireByteRate,
  priceConfiguration,
  priceMessages,
} from '../../harness/judge/scoring/overhead/price.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { buildHeartbeatIntervalPoints, describeSweepTrafficAxis } from '../charts/tradeoff/data.ts';
import { describeFindings } from '../findings/index.ts';
import { buildOverheadLine, buildTrafficFacts } from '../sections/overhead.ts';
import { renderPlainText } from '../terminal.ts';
import { formatPrice } from './traffic-price.ts';

function buildSweep(transport: Transport, per: Traffic['per']): Result {
  const run = buildTimeoutRun({ times: [100] }, { times: [200] });
  const scenario = run.scenarios[0]!;
  const intervals = [100, 200];
  const scenarios = intervals.map((interval) => {
    const messages = 1000 / interval;
    const wireBytes = messages * (transport === 'oneshot' ? 496 : 168);
    const traffic: Traffic = { per, messages, bytes: 64 * messages, wireBytes, seconds: 60 };
    const rows = scenario.rows.map((row) => ({ ...row, figures: { ...row.figures, traffic } }));
    return {
      ...scenario,
      id: `crash.${interval}`,
      interval,
      transport,
      rows,
      sweep: { intervals, written: 100 },
    };
  });
  return { ...run, scenarios, findings: deriveFindings({ ...run, scenarios }) };
}

test.each([
  ['oneshot', 'link', '920 B/s', 'over UDP', [920, 460]],
  ['stream', 'link', '1.7 kB/s', 'over TCP', [1680, 840]],
  ['oneshot', 'node', '920 B/s', 'over UDP', [920, 460]],
] as const)('headline and chart of %s per %s show %s %s', (transport, per, rate, qualifier, points) => {
  const run = buildSweep(transport, per);
  expect(describeFindings(run)[0]!.more).toContain(`using ${rate} per ${per} ${qualifier}.`);
  const sweep = findIntervalSweeps(run.scenarios)[0]!;
  expect(describeSweepTrafficAxis(sweep).title).toBe(`traffic per ${per}, ${qualifier}`);
  expect(buildHeartbeatIntervalPoints(sweep).map(({ bytesPerSecond }) => bytesPerSecond)).toEqual(points);
});

test('totals use the transport of the headline', () => {
  const [group] = groupScenarios(buildSweep('oneshot', 'link').scenarios);
  expect(Object.fromEntries(buildTrafficFacts(group!))).toMatchObject({
    'overhead per link': '10 msg/s, 920 B/s over UDP with headers, every 100 ms',
    'for 100 nodes': '91 kB/s as a star, 9.1 MB/s all-to-all (extrapolated)',
  });
});

test('prices each scenario on its own transport before it takes the mean', () => {
  const scenarios = [...buildSweep('oneshot', 'link').scenarios, ...buildSweep('stream', 'link').scenarios];
  const price = priceConfiguration(groupScenarios(scenarios)[0]!.configurations[0]!)!;
  expect(price.bytesPerSecond).toBe((920 + 1680) / 2);
  expect(formatPrice(price)).toBe('1.3 kB/s over UDP and TCP');
});

test.each([
  ['a detector', 496, false, '92 B/s over UDP'],
  ['a model', 92, false, '92 B/s over UDP'],
  ['a detector with a limit on wire bytes', 496, true, '496 B/s over oneshot TCP'],
  ['a model with a limit on wire bytes', 92, true, '92 B/s over UDP'],
])('prices oneshot for %s', (_, wireBytes, isLimited, text) => {
  expect(formatPrice(priceMessages({ messages: 1, bytes: 64, wireBytes }, 'oneshot', isLimited))).toBe(text);
});

test('counts the fragments of a large heartbeat, and nothing for a silent link', () => {
  const traffic: Traffic = { per: 'link', messages: 2, bytes: 4000, wireBytes: 0, seconds: 1 };
  expect(computeWireByteRate(traffic, 'datagram')).toBe(2 * (2000 + 8 + 2 * 20));
  expect(computeWireByteRate({ ...traffic, messages: 0, bytes: 0 }, 'datagram')).toBe(0);
});

test.each([
  [
    2,
    'fixed 1s 10 msg/s, 920 B/s over UDP not measured 50 ns fixed 2s 10 msg/s, 920 B/s over UDP not measured 50 ns',
  ],
  [1, 'not measured 50 ns fixed 2s 10 msg/s, 920 B/s over UDP not measured not measured'],
])('with the CPU time of %d of 2 detectors, the overhead says "%s"', (count, text) => {
  const [group] = groupScenarios(buildSweep('oneshot', 'link').scenarios);
  const detectors = group.configurations.map(({ label }, i) =>
    i < count ? { label, cpuPerHeartbeat: { value: 50 } } : { label, notMeasured: 'it took too long' },
  );
  expect(renderPlainText(buildOverheadLine(group, { detectors }).at(-1)).replace(/\s+/g, ' ')).toContain(
    text,
  );
});
