/** Builds the parser for a system's log from regular expressions with named groups. */
import type { Ms } from '../../../base/model/cluster.ts';
import { parseDuration } from '../../../base/util/units.ts';
import { assertPatternList } from '../model/pattern-lists.ts';
import type { LoggedPeer, SystemLogEvent, SystemLogParser } from './events.ts';

type Patterns = readonly RegExp[];

/**
 * The patterns that describe a system's log. They capture values in these named groups:
 * - `peer`, optionally with `port`, or `peers` for a list of peers;
 * - `instance`, which distinguishes peers with the same name;
 * - `ms`, `s` or `ns` for a time in that unit, or `time` for a time that includes its unit;
 * - `expected` for a part of the time that is subtracted, in the same unit;
 * - `number` for any other value.
 */
interface LogLines
  extends Omit<SystemLogParser, 'read' | 'isRoutine' | 'nameless' | 'lacksTrust' | 'showsFailovers'> {
  /** Lines that name the peer to which the following lines refer. */
  readonly named?: Patterns;
  /** Lines that report a suspicion. */
  readonly suspect: Patterns;
  /** Lines in which a node learns that it was suspected earlier. */
  readonly belated?: Patterns;
  /** Lines that report that a suspected peer is back. */
  readonly trust?: Patterns;
  /** Lines that report a late heartbeat that did not cause a suspicion. */
  readonly late?: Patterns;
  /** Lines that report a heartbeat. */
  readonly heartbeat?: Patterns;
  /** Lines that report that another node has taken over from a peer. */
  readonly failover?: Patterns;
  /** Lines in which a node reports that it has lost its own leadership. */
  readonly stepsDown?: Patterns;
  /** Lines in which a node resumes failure detection, after it had suspended it. */
  readonly resumes?: Patterns;
  /** Lines that report the start of a peer. No heartbeats are expected from the peer before then. */
  readonly started?: Patterns;
  /** Lines that report that the node itself was slow, keyed by a description of what happened. */
  readonly slow?: Readonly<Record<string, Patterns>>;
  /** Lines that report the effective value of a setting, keyed by setting. */
  readonly inForce?: Readonly<Record<string, Patterns>>;
  /** Lines that report how long a timeout took to fire, keyed by setting. */
  readonly fired?: Readonly<Record<string, Patterns>>;
  /** Lines that look like a suspicion, but also appear in a healthy cluster. */
  readonly routine?: Patterns;
  /** Matches each peer in a line that names several peers. */
  readonly each?: RegExp;
}

type Groups = Readonly<Record<string, string | undefined>>;

const PATTERN_LISTS = [
  'named',
  'suspect',
  'belated',
  'trust',
  'late',
  'heartbeat',
  'failover',
  'stepsDown',
  'resumes',
  'started',
  'routine',
] as const;

/** Builds a log parser for `defineSystem()` from regular expressions. */
export function logLines(lines: LogLines): SystemLogParser {
  if (!lines.suspect)
    throw new TypeError('logLines() needs suspect, as in suspect: [/(?<peer>\\S+) is down/]');
  for (const name of PATTERN_LISTS) assertPatternList(`${name} in logLines()`, lines[name]);
  const { suspicion, means, heartbeats, cures, elections, promotions, each, routine } = lines;
  const listPeers = ({ peer = '', port, peers }: Groups): string[] => {
    if (peers !== undefined && each) return Array.from(peers.matchAll(each), ([, name]) => name!);
    return [port === undefined ? peer : `${peer}:${port}`];
  };
  const rules: (readonly [RegExp, (groups: Groups) => readonly SystemLogEvent[]])[] = [];
  const add = (patterns: Patterns = [], event: (groups: Groups) => readonly SystemLogEvent[]): void => {
    for (const pattern of patterns) rules.push([pattern, event]);
  };
  const loggedPeers = (groups: Groups): LoggedPeer[] => {
    const { instance } = groups;
    return listPeers(groups).map((peer) => ({ peer, ...(instance !== undefined && { instance }) }));
  };
  for (const state of ['named', 'started', 'suspect', 'trust', 'heartbeat'] as const)
    add(lines[state], (groups) => loggedPeers(groups).map((peer) => ({ ...peer, state })));
  add(lines.belated, (groups) =>
    loggedPeers(groups).map((peer) => ({ ...peer, state: 'suspect', isBelated: true })),
  );
  add(lines.failover, () => [{ state: 'failover' }]);
  add(lines.stepsDown, () => [{ state: 'stepped down' }]);
  add(lines.resumes, () => [{ state: 'resumed' }]);
  add(lines.late, (groups) => {
    const silence = parseCapturedTime(groups);
    return silence === undefined ? [] : [{ peer: groups['peer'] ?? '', state: 'late', silence }];
  });
  for (const [what, patterns] of Object.entries(lines.slow ?? {}))
    add(patterns, (groups) => {
      const took = parseCapturedTime(groups);
      return [{ state: 'slow', what, ...(took !== undefined && { took }) }];
    });
  for (const [setting, patterns] of Object.entries(lines.inForce ?? {}))
    add(patterns, (groups) => {
      const value = groups['number'] === undefined ? parseCapturedTime(groups) : Number(groups['number']);
      return value === undefined ? [] : [{ state: 'in force', setting, value }];
    });
  for (const [setting, patterns] of Object.entries(lines.fired ?? {}))
    add(patterns, (groups) => {
      const after = parseCapturedTime(groups);
      return after === undefined ? [] : [{ state: 'fired', setting, after }];
    });
  const nameless = [...lines.suspect, ...(lines.trust ?? [])].find(
    ({ source }) => !/\(\?<peers?>/.test(source),
  );
  return {
    suspicion,
    ...(nameless && { nameless }),
    ...(!lines.trust?.length && { lacksTrust: true }),
    ...(lines.failover && { showsFailovers: true }),
    ...(means && { means }),
    ...(heartbeats !== undefined && { heartbeats }),
    ...(cures && { cures }),
    ...(elections && { elections }),
    ...(promotions && { promotions }),
    ...(routine && { isRoutine: (line: string) => routine.some((pattern) => line.search(pattern) !== -1) }),
    read: (line) =>
      rules.flatMap(([pattern, event]) => {
        // With the flag g or y, a pattern would go on where it matched in an earlier line.
        pattern.lastIndex = 0;
        const match = pattern.exec(line);
        return match ? event(match.groups ?? {}) : [];
      }),
  };
}

const MS_PER_UNIT = { ms: 1, s: 1000, ns: 1e-6 } as const;

/**
 * Returns the time that a pattern captured, minus the `expected` part, or undefined if the line has no time.
 */
function parseCapturedTime(groups: Groups): Ms | undefined {
  if (groups['time'] !== undefined) return parseDuration(groups['time']);
  const [unit, size] = Object.entries(MS_PER_UNIT).find(([name]) => groups[name] !== undefined) ?? [];
  if (unit === undefined) return undefined;
  const time =
    size! * (parseLocalizedNumber(groups[unit]!) - parseLocalizedNumber(groups['expected'] ?? '0'));
  return Number.isFinite(time) ? time : undefined;
}

/** Parses a number that may have a decimal comma, as in logs that are formatted for a locale. */
function parseLocalizedNumber(text: string): number {
  return Number(text.replace(',', '.'));
}
