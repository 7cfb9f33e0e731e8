/** Tests that the heartbeats of one link never hide the outage of another. */
import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

const START = Date.UTC(2026, 10, 2, 8);
const stamp = (at) => new Date(START + at).toISOString();

/** Three links with a heartbeat every 10 s. The second has no rows from 200 s to 250 s. */
function write(header, formatRow, offset = 700) {
  const rows = Array.from({ length: 40 }, (_, seq) =>
    [0, 1, 2].flatMap((link) =>
      link === 1 && seq >= 20 && seq <= 25 ? [] : formatRow({ link, seq, at: 10_000 * seq + offset * link }),
    ),
  );
  return `${[header, ...rows.flat()].join('\n').trim()}\n`;
}

async function expectThreeLinks(text, request) {
  const { imported } = await importLogText(text, request);
  expect([imported.links, imported.silences[0].length, imported.about.interval]).toEqual([3, 70_000, 10_000]);
}

test.each(['peer', 'sender', 'host', 'Node ID', 'source', 'observer', 'Standort'])(
  'the column %s tells links apart, beside any times',
  async (name) => {
    await expectThreeLinks(
      write(`seq,sent_ms,arrived_ms,${name}`, ({ seq, at, link }) => `${seq},${at},${at + 5},n${link}`),
    );
    await expectThreeLinks(write(`time,${name}`, ({ at, link }) => `${stamp(at)},n${link}`));
  },
);

test('a source beside a target is the observer', async () => {
  const { trial } = await importLogText(
    write('time,source,target', ({ at, link }) => `${stamp(at)},n${link},db1`),
  );
  expect(trial.observations[1].link).toEqual({ from: 'db1', to: 'n1' });
});

test.each([
  ['a number', 'time,rack', ({ at, link }) => `${stamp(at)},${link + 7}`, 'rack=peer'],
  ['a second name', 'time,host,region', ({ at, link }) => `${stamp(at)},db1,r${link}`, 'region=observer'],
  ['a port', 'time,host,port,up', ({ at, link }) => `${stamp(at)},db1,${80 + link},1`, 'port=observer'],
  ['a field', '', ({ at, link }) => `${stamp(at)} db1.example.org up via=eth${link}`, 'via=observer'],
  [
    'a nested field',
    '',
    ({ at, link }) => JSON.stringify({ ts: stamp(at), ok: true, agent: { rack: link } }),
    'agent.rack=peer',
  ],
])(
  '%s that may tell links apart is refused, and the hint reads the links',
  async (_, header, formatRow, role) => {
    for (const offset of [0, 700, 3333]) {
      const text = write(header, formatRow, offset);
      await expect(importLogText(text, { ignoreUnread: true })).rejects.toMatchObject({
        code: 'missing-value',
        fix: expect.stringContaining(`if so, pass --columns "${role}"`),
      });
      await expectThreeLinks(text, { columns: [role] });
    }
  },
);

test('such a column is found in any order of the rows', async () => {
  const [header, ...rows] = write('time,rack', ({ at, link }) => `${stamp(at)},${link + 7}`)
    .trim()
    .split('\n');
  for (const order of [
    rows.toSorted((a, b) => a.at(-1) - b.at(-1)),
    rows.map((_, i) => rows[(i * 37) % rows.length]),
  ])
    await expect(importLogText([header, ...order].join('\n'))).rejects.toThrow(
      '"rack" may tell several links apart',
    );
});

test.each([
  ['numbers that repeat', write('seq,time', ({ seq, at }) => `${seq},${stamp(at)}`), /several senders/],
  [
    'numbers with one send time',
    write('seq,sent_ms,arrived_ms', ({ seq, at }) => `${seq},${1e4 * seq},${at}`),
    /several senders/,
  ],
  [
    'equal rows that differ in a loss',
    write(
      'seq,sent_ms,arrived_ms',
      ({ seq, link }) => `${seq},${1e4 * seq},${link === 2 && seq === 9 ? '' : 1e4 * seq}`,
    ),
    /several senders/,
  ],
  [
    'counters of their own',
    write('seq,time', ({ seq, at, link }) => `${seq + 500 * link},${stamp(at)}`),
    /several senders/,
  ],
  ['rounds that lack a row', write('time,status', ({ at }) => `${stamp(at)},up`), /name the host/],
  [
    'rounds that disagree',
    write('', ({ at, link, seq }) => `${stamp(at)} ${link === 2 && seq === 9 ? 'down' : 'up'}`, 0),
    /name the host/,
  ],
  [
    'other words',
    write('', ({ at, link }) => `${stamp(at)} ${['east', 'west', 'south'][link]} db1.example.org up`),
    /grep/,
  ],
])('links without names are refused by their %s, even with --ignore-unread', async (_, text, fix) => {
  await expect(importLogText(text, { ignoreUnread: true })).rejects.toMatchObject({
    fix: expect.stringMatching(fix),
  });
});

test('rounds are one sender’s if --interval says so', async () => {
  const text = write('time,status', ({ at }) => `${stamp(at)},up`);
  await expect(importLogText(text, { interval: 10_000 })).rejects.toMatchObject({
    fix: expect.stringContaining('--interval 3.33s'),
  });
  expect((await importLogText(text, { interval: 3330 })).imported).toMatchObject({ links: 1, heard: 114 });
});

test('each source in the output of tcpdump is a link', async () => {
  await expectThreeLinks(
    write(
      '',
      ({ at, link, seq }) =>
        `${((START + at) / 1000).toFixed(6)} IP 10.0.0.${link}.${4000 + seq} > 10.0.0.9.7700: UDP, length 9`,
    ),
  );
});

test.each([
  ['a value that changes now and then', (i) => `c${(i >> 4) % 2}`],
  ['a value that varies by chance', (i) => ((i * i * 7919) % 2003) % 4],
])('%s tells no links apart', async (_, cell) => {
  const rows = Array.from({ length: 200 }, (_, i) => `${stamp(1000 * i)},db1,${cell(i)}`);
  const { imported } = await importLogText(['time,host,cell', ...rows].join('\n'), { ignoreUnread: true });
  expect(imported).toMatchObject({ links: 1, heard: 200 });
});

test('an outage is no other interval', async () => {
  const { said } = await importLogText(
    write('time,host', ({ at, link, seq }) =>
      link === 2 && seq > 5 && seq < 30 ? [] : `${stamp(at)},n${link}`,
    ),
  );
  expect(said).toEqual(['recognized as csv']);
});
