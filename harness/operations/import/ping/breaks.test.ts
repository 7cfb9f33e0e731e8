import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

const START = Date.UTC(2026, 2, 4, 10) / 1000;

/** The output of `ping -D -c count`, started `from` seconds after `START`. */
function run(from, count, isLost = () => false, host = '10.0.0.1') {
  const seqs = Array.from({ length: count }, (_, i) => i + 1).filter((seq) => !isLost(seq));
  return [
    `PING ${host} (${host}) 56(84) bytes of data.`,
    ...seqs.map(
      (seq) => `[${START + from + seq - 1}.004000] 64 bytes from ${host}: icmp_seq=${seq} ttl=58 time=4 ms`,
    ),
    `--- ${host} ping statistics ---`,
    `${count} packets transmitted, ${seqs.length} received, 0% packet loss, time ${1000 * (count - 1)}ms\n`,
  ].join('\n');
}

async function importRuns(...runs) {
  const { trial, imported, said } = await importLogText(runs.join(''));
  return {
    ...imported,
    periods: trial.observations.map(({ from, until }) => [from, until].map((at) => Math.round(at / 1000))),
    longestGap: imported.silences[0].length,
    warnings: said.slice(1),
  };
}

test('the time between two long runs is not observed, but a gap within a run is', async () => {
  expect(
    await importRuns(
      run(0, 200),
      run(2600, 200, (seq) => seq > 50 && seq < 60),
    ),
  ).toMatchObject({
    links: 1,
    periods: [
      [0, 199],
      [2600, 2799],
    ],
    longestGap: 10_000,
    measuredInterval: 1000,
    warnings: [expect.stringContaining('1 break between runs of ping, 40m in all')],
  });
});

test.each([
  ['two short runs', [0, 3600]],
  ['short runs without a schedule', [0, 100, 3000, 3600, 30_000]],
  ['a loop with a short sleep', [0, 15, 30, 45]],
])('%s are separate too', async (_, starts) => {
  expect(await importRuns(...starts.map((from) => run(from, 10)))).toMatchObject({
    periods: starts.map((from) => [from, from + 9]),
    longestGap: 1000,
    about: { interval: 1000 },
  });
});

test('runs that a date above them places are separate too', async () => {
  const undated = run(0, 200).replace(/^\[.*?\] /gm, '');
  const imported = await importRuns('2026-03-04 10:00:00\n', undated, '2026-03-04 11:00:00\n', undated);
  expect(imported).toMatchObject({ periods: { length: 2 }, longestGap: 1000 });
});

test('a loop that restarts ping at once keeps an outage across its runs', async () => {
  // The second run waits 10 s for its last replies.
  const runs = [run(0, 200), run(200, 200, (seq) => seq > 190), run(409, 200, (seq) => seq <= 5)];
  expect(await importRuns(...runs)).toMatchObject({ periods: [[0, 608]], longestGap: 25_000, warnings: [] });
});

test('losses next to a break are outages of unknown length', async () => {
  const runs = [
    run(0, 200, (seq) => seq > 190),
    run(1000, 200, () => true),
    run(2000, 200, (seq) => seq <= 5),
  ];
  expect(await importRuns(...runs)).toMatchObject({
    longestGap: 1000,
    openOutages: [199_000, 10_000, 5000].map((length) => ({ when: 'break', length })),
  });
});

test('each host has its own breaks', async () => {
  const runs = [run(0, 400), run(0, 150, undefined, '10.0.0.2'), run(250, 150, undefined, '10.0.0.2')];
  expect(await importRuns(...runs)).toMatchObject({
    links: 2,
    periods: [
      [0, 399],
      [0, 149],
      [250, 399],
    ],
  });
});
