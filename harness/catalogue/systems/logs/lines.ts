/** Describes the log of a system with patterns, which name what they find. */
import type { Ms } from '../../../base/model.ts';
import { parseDuration } from '../../../base/util/units.ts';
import type { LogEvent, LoggedPeer, SystemLog } from './events.ts';

type Patterns = readonly RegExp[];

/**
 * Groups of patterns: `peer`, perhaps with its `port`, or `peers` for several; `instance` tells peers with the same name apart; for times `ms`, `s`, `ns`, or `time` with a unit; `number` for other values.
 * A time can have a part that was `expected`, in the same unit.
 */
interface LogLines
  extends Omit<SystemLog, 'read' | 'isRoutine' | 'nameless' | 'lacksTrust' | 'showsFailovers'> {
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

type Found = Readonly<Record<string, string | undefined>>;

/** Builds a log parser for `defineSystem()` from regular expressions. */
export function logLines(lines: LogLines): SystemLog {
  const { suspicion, means, heartbeats, cures, elections, each, routine } = lines;
  const peersIn = ({ peer = '', port, peers }: Found): string[] => {
    if (peers !== undefined && each) return Array.from(peers.matchAll(each), ([, one]) => one!);
    return [port === undefined ? peer : `${peer}:${port}`];
  };
  const rules: (readonly [RegExp, (found: Found) => readonly LogEvent[]])[] = [];
  const add = (patterns: Patterns = [], event: (found: Found) => readonly LogEvent[]): void => {
    for (const pattern of patterns) rules.push([pattern, event]);
  };
  const loggedPeers = (found: Found): LoggedPeer[] => {
    const { instance } = found;
    return peersIn(found).map((peer) => ({ peer, ...(instance !== undefined && { instance }) }));
  };
  for (const state of ['named', 'started', 'suspect', 'trust', 'heartbeat'] as const)
    add(lines[state], (found) => loggedPeers(found).map((peer) => ({ ...peer, state })));
  add(lines.belated, (found) =>
    loggedPeers(found).map((peer) => ({ ...peer, state: 'suspect', isBelated: true })),
  );
  add(lines.failover, () => [{ state: 'failover' }]);
  add(lines.late, (found) => {
    const silence = timeIn(found);
    return silence === undefined ? [] : [{ peer: found['peer'] ?? '', state: 'late', silence }];
  });
  for (const [what, patterns] of Object.entries(lines.slow ?? {}))
    add(patterns, (found) => {
      const took = timeIn(found);
      return [{ state: 'slow', what, ...(took !== undefined && { took }) }];
    });
  for (const [setting, patterns] of Object.entries(lines.inForce ?? {}))
    add(patterns, (found) => {
      const value = found['number'] === undefined ? timeIn(found) : Number(found['number']);
      return value === undefined ? [] : [{ state: 'in force', setting, value }];
    });
  for (const [setting, patterns] of Object.entries(lines.fired ?? {}))
    add(patterns, (found) => {
      const after = timeIn(found);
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
    ...(routine && { isRoutine: (line: string) => routine.some((pattern) => pattern.test(line)) }),
    read: (line) =>
      rules.flatMap(([pattern, event]) => {
        const found = pattern.exec(line);
        return found ? event(found.groups ?? {}) : [];
      }),
  };
}

const UNITS = { ms: 1, s: 1000, ns: 1e-6 } as const;

/** Undefined if the line has no time. */
function timeIn(found: Found): Ms | undefined {
  if (found['time'] !== undefined) return parseDuration(found['time']);
  const [unit, size] = Object.entries(UNITS).find(([name]) => found[name] !== undefined) ?? [];
  if (unit === undefined) return undefined;
  const time = size! * (numberIn(found[unit]!) - numberIn(found['expected'] ?? '0'));
  return Number.isFinite(time) ? time : undefined;
}

/** Some write decimals as their country does. */
function numberIn(text: string): number {
  return Number(text.replace(',', '.'));
}
