import { describe, expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../dev/testing/logs.ts';

const START = Date.UTC(2026, 2, 4, 9);
/** One probe a second. A stall holds the third and the fourth reply, so the longest gap is 2,480 ms. */
const LATENCIES = [20, 20, 1500, 600, 20, 20];
const HEARTBEATS = LATENCIES.map((latency, i) => [i, 1000 * i, 1000 * i + latency]);

interface Probe {
  readonly seq: number;
  readonly sent: string;
  readonly arrived: string;
  readonly ms: number;
}

function formatTime(ms: number): string {
  return new Date(START + ms).toISOString();
}

function writeLog(header: string, write: (probe: Probe) => string, latencies = LATENCIES): string {
  const lines = latencies.map((ms, seq) =>
    write({ seq, ms, sent: formatTime(1000 * seq), arrived: formatTime(1000 * seq + ms) }),
  );
  return `${[header, ...lines].join('\n').trim()}\n`;
}

type Case = readonly [header: string, write: (probe: Probe) => string];

describe('a latency becomes the delay', () => {
  test.each<Case>([
    ['sent_at,latency_ms', ({ sent, ms }) => `${sent},${ms}`],
    ['received_at,rtt_ms', ({ arrived, ms }) => `${arrived},${ms}`],
    ['Start\tHost\tResponse time (s)', ({ sent, ms }) => `${sent}\ta\t${ms / 1000}`],
    ['Sent;RTT [s]', ({ sent, ms }) => `${sent};${String(ms / 1000).replace('.', ',')}`],
    ['sentAt,status,durationUs', ({ sent, ms }) => `${sent},up,${1000 * ms}`],
    ['sent_at,ping', ({ sent, ms }) => `${sent},${ms < 1000 ? `${ms} ms` : `${ms / 1000} s`}`],
    ['sent_at,seq,time_total', ({ sent, seq, ms }) => `${sent},${seq},${ms / 1000}`],
    ['seq,sent_ms,response_time_ms', ({ seq, ms }) => `${seq},${1000 * seq},${ms}`],
    ['', ({ sent, seq, ms }) => JSON.stringify({ sent_at: sent, seq, latency_ms: ms })],
    ['', ({ arrived, ms }) => JSON.stringify({ ok: true, rtt: `${ms}ms`, receivedAt: arrived })],
    ['', ({ sent, ms }) => `start=${sent} status=200 time=${ms / 1000}s`],
  ])('with a time whose name states its role: %s %#', async (header, write) => {
    const { trace, trial, imported, said } = await importLogText(writeLog(header, write));
    expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual(HEARTBEATS);
    expect(trace.about).toMatchObject({ interval: 1000, sendTimes: 'stamped' });
    expect(imported.silences[0]!.length).toBe(2480);
    expect(imported.mayOmitLatency).toBeUndefined();
    expect(said).toHaveLength(1);
  });

  test.each<readonly [string, ...Case]>([
    ['send', 'timestamp,latency_ms', ({ sent, ms }) => `${sent},${ms}`],
    ['arrival', 'timestamp,latency_ms', ({ arrived, ms }) => `${arrived},${ms}`],
    ['send', '', ({ sent, ms }) => JSON.stringify({ ts: sent, up: true, responseTimeMs: ms })],
    ['arrival', '', ({ arrived, ms }) => `${arrived} db1 is up, HTTP 200 in ${ms} ms, next check in 1s`],
  ])('with times that behave like %s times, and a warning: %s', async (role, header, write) => {
    const { trial, said } = await importLogText(writeLog(header, write));
    expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual(HEARTBEATS);
    expect(said[1]).toContain(`read the times as ${role} times`);
  });

  test.each<readonly [object, ...Case]>([
    [{ unit: 'ms' }, 'sent_at,rtt', ({ sent, ms }) => `${sent},${ms}`],
    [{ unit: 's' }, '', ({ sent, ms }) => JSON.stringify({ sent, ok: true, time: ms / 1000 })],
    [{ unit: 'ms', columns: ['sent', 'latency'] }, 'Zeit,Dauer', ({ sent, ms }) => `${sent},${ms}`],
    [{ columns: ['arrived', '-', 'latency'] }, 'time,a_ms,b_ms', ({ arrived, ms }) => `${arrived},1,${ms}`],
    [{}, 'sent_at,dns_ms,total_ms,jitter_ms', ({ sent, ms }) => `${sent},3,${ms},2`],
  ])('with the options %o: %s', async (options, header, write) => {
    const { trial } = await importLogText(writeLog(header, write), options);
    expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual(HEARTBEATS);
  });

  test('a probe without a reply is lost at its send time', async () => {
    const log = writeLog('sent_at,rtt_ms', ({ sent, seq, ms }) => `${sent},${seq === 4 ? '' : ms}`);
    const { trial } = await importLogText(log, { columns: ['sent', 'latency'] });
    expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual(HEARTBEATS.toSpliced(4, 1));
    expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([[4, 4000]]);
  });

  test('a reply that was overtaken keeps its sequence number', async () => {
    const log = writeLog('received_at,rtt_ms', ({ arrived, ms }) => `${arrived},${ms}`, [20, 1500, 20, 20]);
    const { trial } = await importLogText(log);
    expect(Array.from(trial.observations[0]!.heard.seq)).toEqual([0, 2, 1, 3]);
  });

  test('arrival times in whole seconds keep their interval', async () => {
    const log = writeLog(
      'received_at,rtt_ms',
      ({ sent, ms }) => `${sent.replace('.000', '')},${ms}`,
      [20, 23, 26, 29, 20],
    );
    expect((await importLogText(log)).trace.about.interval).toBe(1000);
  });
});

describe('one latency of over an hour', () => {
  const writeWithOutlier = (outlier: number): string =>
    writeLog('sent_at,rtt_ms', ({ sent, ms }) => `${sent},${ms}`, [
      ...LATENCIES,
      outlier,
      ...Array(4000).fill(20),
    ]);

  test('leaves all latencies in use', async () => {
    const { imported } = await importLogText(writeWithOutlier(3_720_123));
    expect(imported.about.sendTimes).toBe('stamped');
    expect(imported.silences[0]!.length).toBe(2480);
  });

  test('is refused if it is longer than the log', async () => {
    await expect(importLogText(writeWithOutlier(2 ** 32 - 1))).rejects.toMatchObject({
      code: 'invalid-value',
      where: 'x.log:8',
    });
  });
});

describe('a latency that is not used', () => {
  test.each<readonly [string, ...Case]>([
    ['--unit', 'sent_at,rtt', ({ sent, ms }) => `${sent},${ms}`],
    ['--unit', '', ({ sent, ms }) => JSON.stringify({ sent, ok: true, latency: ms })],
    ['--columns "time=sent"', 'time,rtt_ms', ({ sent }) => `${sent},20`],
    ['--columns', 'sent_at,min_rtt_ms,max_rtt_ms', ({ sent, ms }) => `${sent},${ms},${ms + 1}`],
    ['1.500 may mark thousands', 'sent_at;rtt_ms', ({ sent, ms }) => `${sent};${ms.toLocaleString('de')}`],
    ['over an hour', 'sent_at,rtt_s', ({ sent, ms }) => `${sent},${1001 * ms}`],
  ])('gets a warning with %s: %s', async (fix, header, write) => {
    const { trace, imported, said } = await importLogText(writeLog(header, write));
    expect(imported).toMatchObject({ heard: 6, mayOmitLatency: true, about: { sendTimes: 'unknown' } });
    expect(said[1]).toContain(fix);
    expect(trace.about.origin).toContain('is not used');
  });

  test('is noted if --columns skips it', async () => {
    const log = writeLog('sent_at,rtt_ms', ({ sent, ms }) => `${sent},${ms}`);
    const { imported } = await importLogText(log, { columns: ['time', '-'] });
    expect(imported.mayOmitLatency).toBe(true);
  });

  test('may be any column of varying numbers', async () => {
    const log = writeLog('time,host,viive', ({ sent, seq, ms }) => `${sent},a,${ms + seq / 10}`);
    const { imported, said } = await importLogText(log);
    expect(imported.mayOmitLatency).toBe(true);
    expect(said[1]).toContain('ignored columns: viive');
  });
});

test('a success without a latency is reported', async () => {
  const log = writeLog('', ({ sent, seq, ms }) => `sent=${sent} OK ${seq === 4 ? '' : `${ms} ms`}`);
  const { imported, said } = await importLogText(log);
  expect(imported).toMatchObject({ heard: 6, mayOmitLatency: true });
  expect(said[1]).toContain('line 5');
});

describe('a table row without a latency', () => {
  const writeTable = (latencyName: string, status: string, cell: string): string =>
    writeLog(
      `sent_at,status,${latencyName}`,
      ({ sent, seq, ms }) => `${sent},${status},${seq > 3 ? cell : ms}`,
    );

  test.each([
    ['latency_ms', 'up', '', 'stamped'],
    ['latency_ms', '200', 'N/A', 'stamped'],
    ['latency', 'true', 'NaN', 'unknown'],
  ])(
    'is imported and reported if its status is a success: %s, %s, %j',
    async (name, status, cell, sendTimes) => {
      const { imported, said } = await importLogText(writeTable(name, status, cell));
      expect(imported).toMatchObject({ heard: 6, lost: 0, mayOmitLatency: true, about: { sendTimes } });
      expect(said.filter((line) => line.endsWith('without a latency, in lines 6 and 7'))).toHaveLength(1);
    },
  );

  test.each([
    ['up', 'timeout'],
    ['enabled', ''],
  ])('stops the import if it may be a failure: %s, %j', async (status, cell) => {
    await expect(importLogText(writeTable('latency_ms', status, cell))).rejects.toMatchObject({
      code: 'unread-input',
      where: 'x.log:6',
    });
  });
});

test.each(['up for', 'OK, uptime'])('the seconds in "%s" are no latency', async (words) => {
  const { imported } = await importLogText(
    writeLog('', ({ sent, seq }) => `${sent} db1 ${words} ${seq + 2}s`),
  );
  expect(imported).toMatchObject({ duration: 5000, about: { sendTimes: 'unknown' } });
});

test('a latency that may have a thousands separator stops the import', async () => {
  const log = writeLog('sent_at,rtt_ms', ({ sent, ms }) => `${sent},"${ms.toLocaleString('en')}"`);
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'invalid-file', where: 'x.log:4' });
});
