/** Writes drawn links in every format that can express them, and expects the same trace from each. */
import { expect } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { heartbeatLogImportFormats } from '../logs/heartbeats.ts';
import { builtInImportFormats } from './index.ts';

const HOUR = 3_600_000;
const ZONES = ['Europe/Berlin', 'America/New_York', 'Asia/Jerusalem', 'Australia/Lord_Howe', 'Asia/Kolkata'];

/** A recording starts at any second, or shortly before midnight in UTC, or before its zone changes its clocks. */
function chooseStart({ timeZone, day, second, startsBefore }) {
  const any = Date.UTC(2020, 0, 1 + day) + 1000 * second;
  const change = Temporal.Instant.fromEpochMilliseconds(any)
    .toZonedDateTimeISO(timeZone)
    .getTimeZoneTransition('next');
  const event = { midnight: Date.UTC(2020, 0, 1 + day), change: change?.epochMilliseconds }[startsBefore];
  return event === undefined ? any : event - 1000 * (second % 18_000);
}

const outage = fc.record({
  from: fc.double({ min: 0.05, max: 0.6, noNaN: true }),
  hours: fc.constantFrom(0, 0.1, 1, 1, 1.5, 3),
});

const recordings = fc
  .record({
    timeZone: fc.constantFrom(...ZONES),
    day: fc.nat(3000),
    second: fc.nat(86_399),
    startsBefore: fc.constantFrom('nothing', 'midnight', 'change'),
    interval: fc.constantFrom(30_000, 60_000),
    outages: fc.array(fc.array(outage, { maxLength: 2 }), { minLength: 1, maxLength: 3 }),
  })
  .map(({ interval, outages, ...calendar }) => {
    const start = chooseStart(calendar);
    const count = (14 * HOUR) / interval;
    const links = outages.map((ofLink, link) => {
      const isLost = (seq) =>
        ofLink.some(
          ({ from, hours }) => seq >= from * count && seq < from * count + 1 + (hours * HOUR) / interval,
        );
      const host = `10.0.0.${link + 1}`;
      return Array.from({ length: count }, (_, seq) => ({
        host,
        seq,
        at: start + seq * interval + 1000 * link,
        isLost: isLost(seq),
      }));
    });
    return { timeZone: calendar.timeZone, interval, links };
  });

const utc = (at) => new Date(at).toISOString();
const zoned = (at, timeZone) => Temporal.Instant.fromEpochMilliseconds(at).toZonedDateTimeISO(timeZone);
function ctime(at) {
  const [weekday, day, month, year, time] = new Date(at).toUTCString().split(/,? /);
  return `${weekday} ${month} ${day.replace(/^0/, ' ')} ${time} ${year}`;
}
const word = ({ isLost }) => (isLost ? 'down' : 'up');
const inOrder = (links) => links.flat().sort((a, b) => a.at - b.at);
const lines = (probes, format) => `${probes.flatMap(format).join('\n')}\n`;
const heard = (format) => (probe) => (probe.isLost ? [] : format(probe));

/** Each format: its name, its text, its options, and whether it can tell how many heartbeats were lost. */
function writeFormats({ links, timeZone }) {
  const all = inOrder(links);
  const zonedTimes = new Map(
    all.map(({ at }) => [at, zoned(at, timeZone).toString({ timeZoneName: 'never' })]),
  );
  const withOffset = ({ at }) => zonedTimes.get(at);
  const local = (probe) => withOffset(probe).slice(0, 19).replace('T', ' ');
  const reply = ({ host, seq }) => `64 bytes from ${host}: icmp_seq=${seq + 1} ttl=64 time=0 ms`;
  const samples = (probes) => probes.map(({ at, isLost }) => [at / 1000, isLost ? '0' : '1']);
  const result = links.map((probes) => ({
    metric: { __name__: 'up', instance: probes[0].host },
    values: samples(probes),
  }));
  const lease = ({ host, at }) => ({
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: host },
    spec: { holderIdentity: host, renewTime: utc(at) },
  });
  const wideRow = ({ at }, row) => [utc(at), ...links.map((probes) => Number(!probes[row].isLost))].join(';');
  return [
    [
      'the export',
      `seq,sent_ms,arrived_ms,peer\n${lines(all, (p) => `${p.seq},${p.at},${p.isLost ? '' : p.at},${p.host}`)}`,
      {},
      true,
    ],
    [
      'a receiver’s table',
      `sender,seq,sent_ms,arrived_ms\n${lines(
        all,
        heard((p) => `${p.host},${p.seq},${p.at},${p.at}`),
      )}`,
      {},
      true,
    ],
    [
      'a table in local time',
      `time,host,status\n${lines(links.flat(), (p) => `${local(p)},${p.host},${word(p)}`)}`,
      { timeZone },
      true,
    ],
    [
      'a table, newest first',
      `time,host,seq\n${lines(
        all.toReversed(),
        heard((p) => `${local(p)},${p.host},${p.seq}`),
      )}`,
      { timeZone },
      true,
    ],
    [
      'a table in UTC',
      `time,host\n${lines(
        all,
        heard((p) => `${utc(p.at).slice(0, 19)},${p.host}`),
      )}`,
      {},
      false,
    ],
    ['a table with two times', lines(all, (p) => `${p.at},${ctime(p.at)},${p.host},${word(p)}`), {}, true],
    [
      'a status log with two times',
      lines(all, (p) => `${p.at} ${ctime(p.at)} db${p.host.at(-1)} ${word(p)}`),
      {},
      true,
    ],
    ...(links.length > 1
      ? [
          [
            'a column per link',
            `Time;${links.map(([{ host }]) => host).join(';')}\n${lines(links[0], wideRow)}`,
            {},
            true,
          ],
        ]
      : []),
    [
      'PlanetLab',
      lines(
        all,
        heard((p) => `${p.host.at(-1)} ${p.seq} ${p.at}000000 ${p.at}000000 9`),
      ),
      {},
      true,
    ],
    ['a status log', lines(all, (p) => `${withOffset(p)} ${p.host} is ${word(p)}`), {}, true],
    [
      'a status log of successes',
      lines(
        all,
        heard((p) => `${local(p)} ${p.host} OK`),
      ),
      { timeZone },
      false,
    ],
    ['JSON lines', lines(all, (p) => JSON.stringify({ ts: p.at, host: p.host, ok: !p.isLost })), {}, true],
    [
      'ping -D',
      lines(
        all,
        heard((p) => `[${p.at / 1000}.000000] ${reply(p)}`),
      ),
      {},
      true,
    ],
    [
      'ping in local time',
      lines(
        all,
        heard((p) => `${local(p)} ${reply(p)}`),
      ),
      { timeZone },
      true,
    ],
    [
      'fping',
      lines(
        all,
        (p) => `[${p.at / 1000}.0] ${p.host} : [${p.seq}], ${p.isLost ? 'timed out' : '64 bytes, 0 ms'}`,
      ),
      {},
      true,
    ],
    ['Prometheus', JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } }), {}, true],
    [
      'tcpdump',
      lines(
        all,
        heard((p) => `${p.at / 1000}.000000 IP ${p.host}.7 > 10.0.0.9.7: UDP`),
      ),
      { lost: 'infer' },
      true,
    ],
    [
      'leases',
      lines(
        all,
        heard((p) => JSON.stringify(lease(p))),
      ),
      {},
      false,
    ],
    [
      'Patroni',
      lines(
        all,
        heard((p) => `${local(p)},000 INFO: no action. I am (${p.host}), the leader with the lock`),
      ),
      { timeZone },
      false,
    ],
  ];
}

const formats = { ...builtInImportFormats, ...heartbeatLogImportFormats };
const findLongestGap = (times) => Math.max(...times.slice(1).map((at, i) => at - times[i]));

prop.prop([recordings], { numRuns: 15 })(
  'every format gives the same links, losses and longest gaps',
  async (recording) => {
    for (const [name, text, options, countsLosses] of writeFormats(recording)) {
      const { trial, imported } = await importLogText(text, { formats, ...options });
      const found = trial.observations
        .toSorted((a, b) => a.link.from.localeCompare(b.link.from))
        .map(({ heard: { at }, lost }) => ({
          heard: at.length,
          lost: lost.seq.length,
          gap: findLongestGap([...at]),
        }));
      const expected = recording.links.map((probes) => {
        const times = probes.filter(({ isLost }) => !isLost).map(({ at }) => at);
        return {
          heard: times.length,
          lost: countsLosses ? probes.length - times.length : 0,
          gap: findLongestGap(times),
        };
      });
      const { interval, startedAt } = imported.about;
      expect({ name, found, interval, startedAt }).toEqual({
        name,
        found: expected,
        interval: recording.interval,
        startedAt: recording.links[0][0].at,
      });
    }
  },
);

/** Formats whose logger numbers its own requests, so that no outage stops the numbers. */
const NUMBERED_BY_LOGGER = /ping/;

prop.prop([recordings, fc.integer({ min: 2, max: 5 }), fc.boolean()], { numRuns: 4 })(
  'an outage without rows, beside unrelated losses, keeps its length or stops the import',
  async (recording, hours, freezesSender) => {
    const outageFrom = 600 * (60_000 / recording.interval);
    const delay = (probe, skipped) =>
      probe.seq < outageFrom
        ? { ...probe, isLost: probe.isLost || probe.seq === 5 }
        : { ...probe, at: probe.at + hours * HOUR, seq: probe.seq + skipped };
    const write = (skipped) =>
      writeFormats({
        ...recording,
        links: recording.links.map((probes) => probes.map((probe) => delay(probe, skipped))),
      });
    const logs = freezesSender
      ? write(0).filter(([name]) => !NUMBERED_BY_LOGGER.test(name))
      : write((hours * HOUR) / recording.interval);
    for (const [name, text, options] of logs) {
      const outcome = await importLogText(text, { formats, ...options }).then(
        ({ imported }) => (imported.silences[0].length > hours * HOUR ? 'kept' : 'shortened'),
        ({ fix }) => (fix?.includes('--long-gaps') ? 'asked' : 'failed'),
      );
      expect(['kept', 'asked'], name).toContain(outcome);
    }
  },
);
