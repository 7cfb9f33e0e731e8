import { expect, test } from 'vitest';
import type { OutageResult } from '../judge/result.ts';
import type { OutageTryResult } from '../judge/tries.ts';
import { buildOutageReport, formatOutageCheckVerdict } from './report.ts';

/** Returns the report's headline for a try without a full outage, in which some writes always succeeded. */
function titleWith(trouble: Partial<OutageTryResult>): string {
  const tryWithoutOutage = { failed: 0, error: 0, gaps: [], forgotten: 0, stuck: 0, began: 0, later: 0 };
  const tries = [{ ...tryWithoutOutage, refused: 0, unanswered: 0, ...trouble }];
  const result = { settings: [{ tries }], commands: {}, reasons: [], checks: [], comparisons: [], pace: 20 };
  return buildOutageReport(result as unknown as OutageResult).title;
}

test('writes that were only late have not failed', () => {
  expect(titleWith({ trouble: 5000 })).toMatch(/^No write failed/);
  expect(titleWith({ trouble: 5000, refused: 1 })).toMatch(
    /^No full outage in 1 trial, but some writes failed for up to 5\.00 s/,
  );
});

const failover = {
  failed: 3200,
  error: 20,
  gaps: [{ from: 0, until: 3200 }],
  noticed: 2100,
  tookOver: 4300,
  forgotten: 0,
  trouble: 0,
  stuck: 0,
  began: 0,
  later: 0,
  refused: 9,
  unanswered: 0,
};
const system = {
  name: 'redis-sentinel',
  title: 'Redis Sentinel',
  flags: '--system redis-sentinel --settings s.conf',
  setting: {
    name: 'down-after-milliseconds',
    value: 2000,
    noticed: 2500,
    shorter: { value: 1000, saves: 1000 },
  },
};

function reportOn(settings: object[]) {
  const result = { settings, system, commands: {}, reasons: [], checks: [], comparisons: [], pace: 20 };
  const [first, ...others] = buildOutageReport(result as unknown as OutageResult).sections;
  return { said: JSON.stringify(first), charts: others.map(({ blocks }) => blocks[0]) };
}

test('advice is about the value that was given, so there is none where --before sets it', () => {
  const tryWithoutOutage = { tries: [failover], typical: { typical: 3200 } };
  expect(reportOn([tryWithoutOutage]).said).toContain('tune --system redis-sentinel --settings s.conf');
  const both = ['set 5000', 'set 2000'].map((name) => ({ ...tryWithoutOutage, name }));
  expect(reportOn(both).said).not.toContain('down-after-milliseconds');
});

test('a log that is later than clients tells no time of a takeover', () => {
  const saidWith = (tookOver: number) =>
    reportOn([{ tries: [{ ...failover, tookOver }], typical: { typical: 3200 } }]).said;
  expect(saidWith(3000)).toContain('["New leader","0.90 s later"]');
  expect(saidWith(3700)).not.toContain('New leader');
});

test('a late failed write is dated, and not described as lasting trouble', () => {
  const { said } = reportOn([{ tries: [{ ...failover, trouble: 9930 }], typical: { typical: 3200 } }]);
  expect(said).toContain('the last failed or slow write came about 9.93 s after the first one');
});

test('the charts of two settings have the same axis', () => {
  const settings = [3200, 6000].map((until) => ({
    name: String(until),
    typical: { typical: until },
    tries: [{ ...failover, gaps: [{ from: 0, until }] }],
  }));
  const ends = reportOn(settings).charts.map(
    (chart) => JSON.stringify(chart!.kind === 'chart' && chart!.spec()).match(/"domain":\[0,([\d.]+)/)![1],
  );
  expect(ends).toEqual(['6.24', '6.24']);
});

test.each<[Partial<OutageTryResult>, string]>([
  [{ healed: { at: 5000, failed: 12_000 } }, ' After --heal, writes failed for 12.0 s.'],
  [{ healed: { at: 5000, failed: 300 } }, ''],
  [{ later: 12_000 }, ' After a trial had ended, writes failed for 12.0 s.'],
  [
    { prolonged: [{ kind: 'intermittent', time: 16_000, error: 40, isLater: false }] },
    ' Apart from brief successes, writes failed for 16.0 s.',
  ],
  [
    { prolonged: [{ kind: 'unstored', time: 12_000, error: 40, isLater: false }] },
    ' No write was stored for 12.0 s, not counting up to 1 s that replication lag can explain.',
  ],
])('the headline names what lasted longer than the failover: %j', (more, addition) => {
  const settings = [{ tries: [{ ...failover, ...more }], typical: { typical: 3200 } }];
  const result = { settings, commands: {}, reasons: [], checks: [], comparisons: [], pace: 20 };
  expect(buildOutageReport(result as unknown as OutageResult).title).toBe(
    `Write downtime: 3.20 s.${addition}`,
  );
});

test('a check on --max is shown as a limit per trial', () => {
  const sentence = formatOutageCheckVerdict({
    text: 'the limit of 10 s for each try',
    verdict: 'fail',
    why: 'too long',
  });
  expect(sentence).toBe('Failed: the limit of 10 s per trial. Too long.');
});
