/** How an observer gets its heartbeats: one way or as replies to its pings, and at fixed or random intervals. */
import { memoizeWeak } from '../stats/memoize.ts';
import { formatList } from '../util/text.ts';
import { formatPercent, formatPercentExact } from '../util/units.ts';
import { type Link, linkName, type Ms, reverseLink, type Transport } from './cluster.ts';

/** All fields are absent by default, so that they do not change the hash of a scenario without them. */
export interface HeartbeatExchange {
  /**
   * Set if each heartbeat is the reply to a ping of its observer. The heartbeat then counts as sent with the
   * ping, and as arrived with the reply.
   */
  readonly roundTrip?: true | undefined;
  /** The fraction by which each interval is at most shorter or longer than the mean. It is drawn uniformly. */
  readonly jitter?: number | undefined;
  /** Set if one-way heartbeats go to a user's observer, which may ping its peers too. */
  readonly allowsPings?: true | undefined;
}

/** All that the trials of two configurations must share, if they are to share their trials. */
export interface HeartbeatSetup extends HeartbeatExchange {
  readonly interval: Ms;
  readonly transport: Transport;
}

export function pickExchange({ roundTrip, jitter }: HeartbeatExchange): HeartbeatExchange {
  return { ...(roundTrip && { roundTrip }), ...(jitter && { jitter }) };
}

export function getLongestInterval({
  interval,
  jitter = 0,
}: HeartbeatExchange & { readonly interval: Ms }): Ms {
  return interval * (1 + jitter);
}

/** Returns the links that a heartbeat from `link.from` to its observer crosses, in order. */
export function listLegs({ roundTrip }: HeartbeatExchange, link: Link): Link[] {
  return roundTrip ? [reverseLink(link), link] : [link];
}

/** Returns the monitored links, followed by those that carry only pings. */
export function listCarryingLinks(
  { roundTrip, allowsPings }: HeartbeatExchange,
  monitored: readonly Link[],
): readonly Link[] {
  if (!(roundTrip || allowsPings)) return monitored;
  const names = new Set(monitored.map(linkName));
  return [...monitored, ...monitored.map(reverseLink).filter((link) => !names.has(linkName(link)))];
}

interface MonitoredLinks {
  readonly scenario: { readonly heartbeat: HeartbeatExchange };
  readonly links: readonly Link[];
}

const indexLinks = memoizeWeak(
  (links: readonly Link[]) => new Map(links.map((link) => [linkName(link), link])),
);

/** Returns the monitored links whose heartbeats cross one of the `impaired` links. */
export function listLinksCrossing(
  { scenario, links }: MonitoredLinks,
  impaired: readonly Link[],
): readonly Link[] {
  const { roundTrip, allowsPings } = scenario.heartbeat;
  if (!(roundTrip || allowsPings)) return impaired;
  const monitored = indexLinks(links);
  const eitherWay = roundTrip ? impaired.flatMap((link) => [link, reverseLink(link)]) : impaired;
  return [...new Set(eitherWay.flatMap((link) => monitored.get(linkName(link)) ?? []))];
}

/** Formats how often heartbeats are sent, as in `heartbeat every 1 s` or `ping every 1 s ±25%`. */
export function formatHeartbeatRhythm(
  exchanges: readonly HeartbeatExchange[],
  interval: string,
  oneWayNoun = 'heartbeat',
): string {
  const nouns = new Set(exchanges.map(({ roundTrip }) => (roundTrip ? 'ping' : oneWayNoun)));
  const jitters = exchanges.map(({ jitter = 0 }) => jitter);
  const most = Math.max(0, ...jitters);
  const spread = jitters.every((jitter) => jitter === most)
    ? ` ±${formatPercent(most)}`
    : ` (up to ±${formatPercent(most)})`;
  return `${formatList([...nouns], 'or')} every ${interval}${most > 0 ? spread : ''}`;
}

/** Returns the keys of `heartbeat` that a scenario file needs for this exchange. */
export function toExchangeInput({ roundTrip, jitter }: HeartbeatExchange): {
  roundTrip?: true;
  jitter?: string;
} {
  return { ...(roundTrip && { roundTrip }), ...(jitter && { jitter: formatPercentExact(jitter) }) };
}
