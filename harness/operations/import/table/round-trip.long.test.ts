import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { linkName } from '../../../base/model/cluster.ts';
import { importLogText } from '../../../dev/testing/logs.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { buildTestObservation, buildTestTrace, type TestHeartbeat } from '../../../dev/testing/traces.ts';
import { exportFormats, exportTrace } from '../../../trace/export/index.ts';
import { listObservations, type Observation, type Trace } from '../../../trace/trace.ts';

/** Heartbeats that are lost, duplicated or reordered, from a sender that may restart at 0. */
const beats = fc
  .array(
    fc.record({
      late: fc.integer({ min: 0, max: 4 }),
      delays: fc.uniqueArray(fc.integer({ min: 0, max: 40 }), { maxLength: 2 }),
      restarts: fc.integer({ min: 0, max: 9 }).map((dice) => dice === 0),
    }),
    { minLength: 1, maxLength: 25 },
  )
  .map((list) => {
    let slot = 0;
    let incarnation = 0;
    let first = 0;
    return list.flatMap(({ late, delays, restarts }): TestHeartbeat[] => {
      slot++;
      if (restarts) {
        incarnation = incarnation + 1;
        first = slot;
      }
      const sent = { seq: slot - first, sentAt: 100 * slot + 10 * late };
      if (delays.length === 0) return [sent];
      return delays.map((delay) => ({ ...sent, at: sent.sentAt + 10 * delay, incarnation }));
    });
  });

const incarnationOf = ({ incarnation = 0 }: TestHeartbeat): number => incarnation;
/** Sorts by arrival time, or by send time if lost. At the same instant, the lower number comes first. */
const inOrder = (list: readonly TestHeartbeat[]): TestHeartbeat[] =>
  list.toSorted(
    (a, b) =>
      (a.at ?? a.sentAt) - (b.at ?? b.sentAt) ||
      incarnationOf(a) - incarnationOf(b) ||
      a.seq - b.seq ||
      a.sentAt - b.sentAt,
  );

const links = [
  { from: 'a', to: 'observer' },
  { from: 'b', to: 'observer' },
  { from: 'a', to: 'other' },
];
const traces = fc
  .tuple(beats, beats, beats)
  .map((lists) =>
    buildTestTrace(lists.map((list, i) => buildTestObservation(inOrder(list), { link: links[i]! }))),
  );

function columns(trace: Trace) {
  const rows = ({ link, heard, lost }: Observation) => ({
    link,
    at: [...heard.at],
    seq: [...heard.seq],
    sentAt: [...heard.sentAt],
    incarnation: [...(heard.incarnation ?? heard.seq.map(() => 0))],
    lost: [[...lost.seq], [...lost.sentAt]],
  });
  return listObservations(trace)
    .map(rows)
    .sort((a, b) => linkName(a.link).localeCompare(linkName(b.link)));
}

prop.prop([traces, fc.iterator(fc.nat())], { numRuns: 60 })(
  'exported heartbeats come back in order of arrival, whatever the order of lines',
  async (trace, dice) => {
    const path = join(createTestFolder(), 'x.csv');
    await exportTrace(trace, exportFormats.csv, path, { force: false, stop: new AbortController().signal });
    const [head, ...lines] = readFileSync(path, 'utf8').trimEnd().split('\n');
    const shuffled = lines.map((line) => [dice.next().value, line] as const).sort(([a], [b]) => a - b);
    const text = [head, ...shuffled.map(([, line]) => line)].join('\n');
    const { trace: back } = await importLogText(text, { interval: 100 });
    expect(columns(back)).toEqual(columns(trace));
  },
);
