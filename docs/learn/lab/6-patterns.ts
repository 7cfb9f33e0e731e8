/** Static pictures and computed values that the site build inserts into chapter 6 (protocols). */

import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import { CRASHED, drawRace, NAMES, type Runner, runnerOf } from './6-race.ts';
import { drawShop, firstServers, SERVERS, STORY, sidesOf } from './6-split.ts';
import { drawServer, places } from './cluster.ts';
import type { Stills, Values } from './draw.ts';
import { film, type Message, type PatternName } from './patterns.ts';
import { between, line, path, picture, point } from './svg.ts';

const simulateCrash = async (name: PatternName, nodes = 10): Promise<Runner> =>
  runnerOf(name, await film(name, nodes, { crashed: CRASHED }), CRASHED);

/**
 * Draws a small cluster of ten servers with an arrow per message. The `informed` servers get the class
 * `kind`.
 */
function drawStep(
  label: string,
  messages: readonly Message[],
  informed: readonly number[],
  kind: string,
): string {
  const positions = places(10, [75, 75], 64);
  const arrows = messages.map(({ from, to, at }) => {
    const start = positions[from]!;
    const end = positions[to]!;
    const length = Math.hypot(end[0] - start[0], end[1] - start[1]);
    const tip = between(end, start, 10 / length);
    const base = between(end, start, 18 / length);
    const dx = (tip[1] - base[1]) / 2;
    const dy = (base[0] - tip[0]) / 2;
    const head = `M${point(tip)}L${point([base[0] + dx, base[1] + dy])}L${point([base[0] - dx, base[1] - dy])}z`;
    const arrow = at === undefined ? 'arrow lost' : 'arrow';
    return line(arrow, start, base) + path(arrow, head);
  });
  const serverClass = (node: number): string =>
    node === CRASHED ? 'dead' : informed.includes(node) ? kind : '';
  return picture(150, 150, label, [
    ...arrows,
    ...positions.map((place, node) => drawServer(serverClass(node), place, 8)),
  ]);
}

/**
 * Returns the gossip messages that first carry the crashed server's last heartbeat to each other server.
 * Arrival times are relative to the sending of that heartbeat.
 */
export async function rumour(): Promise<(Message & { readonly at: number })[]> {
  const { messages } = (await simulateCrash('gossip')).film;
  const { sentAt: began } = messages.findLast(({ from }) => from === CRASHED)!;
  const informedAt = new Map([[CRASHED, began]]);
  // A single pass is enough, because the messages are sorted by arrival time.
  return messages.flatMap((message) => {
    const { from, to, sentAt, at } = message;
    if (at === undefined || informedAt.has(to) || sentAt < (informedAt.get(from) ?? Number.POSITIVE_INFINITY))
      return [];
    informedAt.set(to, at);
    return [{ ...message, at: at - began }];
  });
}

async function drawRumour(servers: number): Promise<string> {
  const messages = (await rumour()).slice(0, servers);
  return drawStep(
    `The heartbeat has reached ${servers} of 9`,
    messages,
    messages.map(({ to }) => to),
    'side-0',
  );
}

/**
 * Returns the messages of the first SWIM probe that the crashed server fails to answer: the direct ping
 * (`asks`), the indirect pings (`helped`) and the messages that spread the suspicion (`tells`).
 */
export async function probe(): Promise<Record<'asks' | 'helped' | 'tells', Message[]>> {
  const { messages } = (await simulateCrash('swim')).film;
  const sent = messages.toSorted((a, b) => a.sentAt - b.sentAt);
  const ping = sent.find(({ to, kind, at }) => to === CRASHED && kind === 'ping' && at === undefined)!;
  const after = sent.filter(({ sentAt }) => sentAt > ping.sentAt);
  const requests = after.filter(({ from, kind }) => from === ping.from && kind === 'help').slice(0, 3);
  const indirectPings = requests.map(
    ({ to: helper, at }) =>
      after.find(({ from, to, sentAt }) => from === helper && to === CRASHED && sentAt >= at!)!,
  );
  // The prober suspects the server once the 1 s interval ends, and piggybacks that on its next messages.
  const tells = after.filter(
    ({ from, to, sentAt }) => from === ping.from && to !== CRASHED && sentAt >= ping.sentAt + 1000,
  );
  return { asks: [ping], helped: [...requests, ...indirectPings], tells: tells.slice(0, 2) };
}

export const stills: Stills = {
  async crash(width) {
    return drawRace(await Promise.all(NAMES.map((name) => simulateCrash(name))), width);
  },
  async split(width) {
    const apart = firstServers(4);
    const partitionedFilm = await film('push', SERVERS, { apart });
    return drawShop(
      { film: partitionedFilm, sides: sidesOf(partitionedFilm, apart, false) },
      STORY.until,
      width,
    );
  },
  'gossip-one': () => drawRumour(1),
  'gossip-some': () => drawRumour(4),
  'gossip-all': () => drawRumour(9),
  'swim-asks': async () => drawStep('One server asks the crashed one', (await probe()).asks, [], ''),
  'swim-helped': async () => drawStep('Three others ask it too', (await probe()).helped, [], ''),
  async 'swim-tells'() {
    const { tells } = await probe();
    return drawStep(
      'The suspicion spreads',
      tells,
      tells.flatMap(({ from, to }) => [from, to]),
      'side-0',
    );
  },
};

const formatProtocolResult = async (name: PatternName, nodes: number): Promise<string> => {
  const { knew, finish, film: history } = await simulateCrash(name, nodes);
  const first = formatMeasuredSecondsNoBreak(Math.min(...knew.values()));
  const detection =
    knew.size === 1 ? `${first}, by one` : `${first}, by all after ${formatMeasuredSecondsNoBreak(finish)}`;
  return `${detection}; ${Math.round(history.bytes).toLocaleString('en')} B/s`;
};

export const values: Values = {
  ...Object.fromEntries(
    NAMES.flatMap((name) =>
      [10, 40].map((nodes) => [`${name}-${nodes}`, () => formatProtocolResult(name, nodes)]),
    ),
  ),
  'rumour-some': async () => formatMeasuredSecondsNoBreak((await rumour())[3]!.at),
  'rumour-all': async () => formatMeasuredSecondsNoBreak((await rumour()).at(-1)!.at),
};
