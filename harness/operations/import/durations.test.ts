import { describe, expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows } from '../../dev/testing/logs.ts';

const stamp = (i) => `2026-01-01T00:${10 + 2 * i}:00Z`;

describe.each([
  ['irtt', '', (i, rtt) => `seq=${i} rtt=${rtt} rd=450µs sd=450µs ipdv=1µs`],
  ['ping', '', (i, rtt) => `64 bytes from 10.0.0.1: icmp_seq=${i} ttl=64 time=${rtt}`],
  ['Windows ping', '', (_, rtt) => `Reply from 10.0.0.1: bytes=32 time=${rtt} TTL=64`],
  ['a table', 'sent,status,rtt_ms\n', (i, rtt) => `${stamp(i)},up,${rtt}`],
  ['a status log', '', (i, rtt) => `${stamp(i)} db1 UP rtt=${rtt}`],
])('%s', (_, header, formatLine) => {
  test('gives each round trip its own unit', async () => {
    const written = ['12ms', '2.5s', '900µs', '900 usec', '5000ns', '3 seconds', '1m2.5s', '1.5 min', '7 ms'];
    const lines = written.map((rtt, i) => `${formatLine(i, rtt)}\n`);
    const { trial } = await importLogText(header + lines.join(''), { interval: 120_000 });
    const delays = listArrivedHeartbeatRows(trial.observations[0]!).map(([, sentAt, at]) => at - sentAt);
    const expected = [12, 2500, 0.9, 0.9, 0.005, 3000, 62_500, 90_000, 7];
    expect(delays).toEqual(expected.map((delay) => expect.closeTo(delay, 3)));
  });
});
