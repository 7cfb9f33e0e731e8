/** What the log of a system says about its settings: which suspicions a longer timeout would have avoided. */
import type { Ms } from '../../base/model.ts';
import { greatest } from '../../base/stats/arrays.ts';
import type { SlowTime, SystemLogEvents, TimedEvent } from '../../catalogue/systems/logs/read.ts';
import type { Model, System, Values } from '../../catalogue/systems/model/define.ts';
import { checkPeriodOf, toleratedSilence } from '../../catalogue/systems/model/modelled-detector.ts';
import { tunable } from '../../catalogue/systems/model/suggested-values.ts';
import { offered, valuesBeside } from './answer.ts';
import type { HistoryResult, SlowNode, Suspicion } from './result.ts';

type Writable<T> = { -readonly [K in keyof T]: T[K] };

type History = Pick<
  HistoryResult,
  | 'length'
  | 'today'
  | 'interval'
  | 'suspicions'
  | 'late'
  | 'failovers'
  | 'slow'
  | 'undated'
  | 'options'
  | 'shorter'
>;

export function historyOf(system: System, today: Values, log: SystemLogEvents): History {
  const { events, length, hasDates } = log;
  const judge = judgeOf(system);
  const suspicions = suspicionsIn(events, shortestTimeout(judge, today));
  const silences = events.flatMap((event) => (event.state === 'late' ? [event.silence] : []));
  const slow = slowTimes(judge, today, log.slow, suspicions);
  return {
    length,
    today,
    interval: system.model(today).interval,
    suspicions,
    late: { count: silences.length, longest: Math.max(0, greatest(silences)) },
    ...(system.log?.showsFailovers && { failovers: log.failovers }),
    ...(slow.length > 0 && { slow }),
    ...(!hasDates && { undated: true }),
    ...optionsFor(system, judge, today, suspicions),
  };
}

/** What decides whether a system writes of a suspicion: the holder of a lease gives up before others notice. */
function judgeOf(system: System): System {
  const model = (values: Values): Model => {
    const own = system.model(values);
    return own.holder ?? own;
  };
  return { ...system, model };
}

/** What the node did too slowly itself. Anything shorter than a heartbeat interval cannot matter. */
function slowTimes(
  judge: System,
  today: Values,
  times: readonly SlowTime[],
  suspicions: readonly Suspicion[],
): SlowNode[] {
  const soon = 2 * toleratedSilence(judge, today);
  const { interval } = judge.model(today);
  const relevant = times.filter(({ took = interval }) => took >= interval);
  return Array.from(
    Map.groupBy(relevant, ({ what }) => what),
    ([what, same]) => {
      const longest = greatest(same.map(({ took = 0 }) => took));
      // the line comes when it was over, and need not say how long it took
      const isNear = (one: Suspicion): boolean =>
        same.some(({ at, took = soon }) => one.at > at - took - 1000 && one.at < at + soon);
      const near = suspicions.filter(isNear).length;
      return { what, count: same.length, ...(longest > 0 && { longest }), near };
    },
  );
}

interface OpenSuspicion {
  name: string;
  readonly suspicion: Writable<Suspicion>;
  readonly isBelated: boolean;
  lastLine: Ms;
}

/**
 * Several lines can be about one suspicion, and some logs do not say that a peer was trusted again.
 * @param soonest a peer that comes back is silent at least this long before it is suspected again
 */
function suspicionsIn(events: readonly TimedEvent[], soonest: Ms): Suspicion[] {
  const all: Writable<Suspicion>[] = [];
  const byInstance = new Map<string, OpenSuspicion>();
  const byPeer = new Map<string, OpenSuspicion[]>();
  const back = new Set<string>();
  for (const event of events) {
    if (event.state === 'late') continue;
    const { peer, at, instance = '' } = event;
    const open = byPeer.get(peer) ?? [];
    byPeer.set(peer, open);
    const name = `${peer} ${instance}`;
    if (event.state === 'trust') {
      // a second line about the same instance must not end the suspicion of another one
      if (instance !== '' && back.has(name)) continue;
      back.add(name);
      // what comes back is a new instance, most likely of the one that was lost last
      const latest = open.pop();
      if (!latest) continue;
      if (latest.isBelated) latest.suspicion.cameBack = true;
      else latest.suspicion.lasted = Math.max(0, at - latest.suspicion.at);
      byInstance.delete(latest.name);
      continue;
    }
    back.delete(name);
    const isBelated = event.isBelated ?? false;
    const recent = open.at(-1);
    // of the lines in which a peer learns of one suspicion, only some name its instance
    if (isBelated && recent?.isBelated && at - recent.lastLine < soonest) {
      if (instance === '') {
        recent.lastLine = at;
        continue;
      }
      if (recent.name === `${peer} `) {
        byInstance.delete(recent.name);
        byInstance.set(name, recent);
        recent.name = name;
      }
    }
    const before = byInstance.get(name);
    if (before && at - before.lastLine < soonest) {
      before.lastLine = at;
      continue;
    }
    if (before) {
      before.suspicion.cameBack = true;
      open.splice(open.indexOf(before), 1);
    }
    const suspicion = { peer, at, lasted: null };
    const added = { name, suspicion, isBelated, lastLine: at };
    all.push(suspicion);
    open.push(added);
    byInstance.set(name, added);
  }
  return all;
}

/** The values that are offered without a log too: that of today and those that tolerate longer silences, and apart from them all shorter ones. */
function optionsFor(
  system: System,
  judge: System,
  today: Values,
  suspicions: readonly Suspicion[],
): Pick<HistoryResult, 'options' | 'shorter'> {
  const [setting] = tunable(system);
  if (setting === undefined) return { options: [], shorter: [] };
  const now = shortestTimeout(judge, today);
  const others = valuesBeside(system, today)
    .filter((values) => values !== today)
    .map((values) => ({ values, more: shortestTimeout(judge, values) - now }));
  const longer = others.filter(({ more }) => more > 0);
  return {
    options: [{ values: today, more: 0 }, ...longer].map(({ values, more }) => {
      const own = offered(system, today, values);
      const { [setting]: _, ...together } = own.changes;
      return {
        ...own,
        setting,
        value: values[setting]!,
        noticed: toleratedSilence(system, values),
        // the peer was heard again before it was trusted again, so its silence was shorter than the timeout and the suspicion together
        avoided: suspicions.filter(({ lasted }) => lasted !== null && lasted < more).length,
        ...(Object.keys(together).length > 0 && { together }),
      };
    }),
    shorter: others.filter(({ more }) => more < 0).map(({ values }) => offered(system, today, values)),
  };
}

/** The tolerated silence without the wait for the next check, which longer timeouts can lengthen but need not. */
function shortestTimeout(system: System, values: Values): Ms {
  return toleratedSilence(system, values) - checkPeriodOf(system.model(values));
}
