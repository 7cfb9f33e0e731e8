/** Draws a server and a client, and compares their measured settings with the drawn ones. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { simulate } from '../short-file-runs.ts';
import { writeShortFile } from '../short-files.ts';

/** The options of `subjects/paced-ends.js`. */
type End = Record<string, string | number | boolean>;
type Ends = Record<'server' | 'client', End>;

export function writePacedEnds(ends: Ends): string {
  const watchers = Object.entries(ends).flatMap(([name, end]) => (end['watches'] ? name : []));
  const cwd = writeShortFile(`
    import { startClient, startServer } from './ends.mjs';
    export const watchers = ${JSON.stringify(watchers)};
    export const server = ({ port }) => startServer(port, ${JSON.stringify(ends.server)});
    export const client = ({ host, port }) => startClient(host, port, ${JSON.stringify(ends.client)});`);
  copyFileSync(new URL('../subjects/paced-ends.js', import.meta.url), join(cwd, 'ends.mjs'));
  return cwd;
}

function drawEnds(seed: number): { ends: Ends; truths: string[] } {
  const random = new Rng(seed, 'ends');
  const pick = <Value>(...values: Value[]): Value => values[random.below(values.length)]!;
  const ends: Ends = { server: {}, client: {} };
  const senders = pick<(keyof Ends)[]>(['client'], ['server'], ['client', 'server']);
  const truths = senders.map((sender) => {
    const interval = pick(5000, 10_000, 17_000, 25_000, 30_000);
    const timeout = pick(2000, 3000, 4500, 20_000);
    const every = formatDurationSpaced(interval);
    const within = formatDurationSpaced(timeout);
    if (senders.length === 1 && pick(true, false)) {
      const listener = sender === 'server' ? 'client' : 'server';
      ends[sender] = { sends: pick('beat', 'ping', 'frame'), interval };
      ends[listener] = { watches: pick('beats', 'anything'), limit: interval + timeout };
      return `the ${listener} hears from the ${sender} every ${every}, and its timeout is ${within}`;
    }
    const sends = pick('ping', 'frame', 'idle-ping');
    const watches = pick('answer', 'anything');
    ends[sender] = { sends, interval, watches, limit: watches === 'answer' ? timeout : interval + timeout };
    return `the ${sender} pings every ${every}, and the timeout is ${within}`;
  });
  for (const end of Object.values(ends))
    if (pick(true, false))
      Object.assign(end, { dataEvery: pick(700, 1000, 7000, 60_000), hasUnevenData: pick(true, false) });
  return { ends, truths };
}

/** A single heartbeat without other traffic must not be unknown either. */
export async function expectDrawnSettingsOrUnknown(seed: number): Promise<void> {
  const { ends, truths } = drawEnds(seed);
  const { stderr } = await simulate(writePacedEnds(ends), 'idle', '--list');
  const hasOtherTraffic = truths.length > 1 || Object.values(ends).some((end) => end['dataEvery']);
  if (hasOtherTraffic && stderr.includes('the interval and the timeout are unknown')) return;
  for (const truth of truths) expect(stderr, JSON.stringify(ends)).toContain(truth);
}
