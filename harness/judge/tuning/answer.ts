/** What the settings of a system mean, without a recording. */
import type { Ms } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import { version } from '../../base/util/host.ts';
import { HOUR } from '../../base/util/units.ts';
import type { System, Values } from '../../catalogue/systems/model/define.ts';
import { otherValues, recordingInterval, tunable } from '../../catalogue/systems/model/suggested-values.ts';
import {
  always,
  atWorst,
  type Outlook,
  onAverage,
  outlookOf,
  typically,
} from '../../catalogue/systems/model/tolerance.ts';
import { type NetworkModel, networks } from '../../trace/generate/networks.ts';
import { lastRepeatBefore } from '../../trace/generate/tcp.ts';
import { ANSWER_SCHEMA, type AnswerOption, type AnswerResult, type OfferedValues } from './result.ts';
import { yardsticksFor } from './yardsticks.ts';

/** @param roundTrip between the nodes that are farthest apart */
export function answerFor(name: string, system: System, today: Values, roundTrip: Ms = 0): AnswerResult {
  const survives = survivedBy(system, today, roundTrip);
  // the holder of a lease gives up before others take it
  const silence = survives && Math.min(survives.pause, survives.refusal ?? survives.pause);
  return {
    schema: ANSWER_SCHEMA,
    flatline: version(),
    system: name,
    title: system.title,
    today,
    ...(survives && { survives }),
    ...(silence !== undefined && { yardsticks: { silence, places: yardsticksFor(silence) } }),
    interval: recordingInterval(system, today),
    options: valuesBeside(system, today).map((values) => optionOf(system, today, values, roundTrip)),
  };
}

/** Undefined if only the length of tasks matters. */
function survivedBy(system: System, values: Values, roundTrip: Ms = 0): AnswerResult['survives'] {
  if (system.redelivery !== undefined) return undefined;
  const outlook = outlookOf(system, values);
  // the unluckiest moment is a hair before the next heartbeat
  const surely = (trouble: Parameters<Outlook['survives']>[0]): Ms =>
    Math.round(always((luck) => outlook.survives(trouble, luck, roundTrip)));
  return {
    pause: surely('pause'),
    outage: surely('outage'),
    ...(system.crash?.needs !== undefined && { refusal: surely('refusal') }),
  };
}

/** Today’s values, and those with another main value: all else stays as it is, or changes as little as possible. A lease gets a patient holder. */
export function valuesBeside(system: System, today: Values): Values[] {
  const [main, second] = tunable(system);
  if (main === undefined) return [today];
  const distance = (values: Values): number =>
    Object.keys(values).filter((one) => values[one] !== today[one]).length;
  // the second value of a lease decides when its holder gives up, and nothing else
  const patience = (values: Values): number => (system.model(values).holder ? values[second!]! : 0);
  const others = Map.groupBy(otherValues(system, today), (values) => values[main]!);
  const best = Array.from(
    others.values(),
    (same) => same.sort((a, b) => patience(b) - patience(a) || distance(a) - distance(b))[0]!,
  );
  const isNews = (values: Values): boolean =>
    values[main] !== today[main] || patience(values) >= 2 * patience(today);
  return [today, ...best.filter((values) => isNews(values) && distance(values) > 0)].sort(
    (a, b) => a[main]! - b[main]! || patience(a) - patience(b),
  );
}

export function offered(system: System, today: Values, values: Values): OfferedValues {
  const { takeover } = outlookOf(system, values);
  const changes = Object.entries(values).filter(([name, value]) => value !== today[name]);
  return {
    values,
    changes: Object.fromEntries(changes),
    takeover: { typical: typically(takeover), longest: atWorst(takeover) },
  };
}

function optionOf(system: System, today: Values, values: Values, roundTrip: Ms): AnswerOption {
  const survives = survivedBy(system, values, roundTrip);
  // models repeat at fixed times
  const outlook = outlookOf(system, values, lastRepeatBefore);
  const { interval } = system.model(values);
  return {
    ...offered(system, today, values),
    ...(survives && { survives }),
    falsePositives: Object.fromEntries(
      Object.entries(system.redelivery === undefined ? networks : {}).map(([name, network]) => [
        name,
        alarmsOn(network, outlook, interval),
      ]),
    ),
  };
}

const MONTH: Ms = 30 * 24 * HOUR;

/** Expected false positives in a month: each trouble that lasts longer than the system survives at that moment, and lost heartbeats in a row. */
function alarmsOn(network: NetworkModel, outlook: Outlook, interval: Ms): number {
  const { pauses, outages = [], delay, loss } = network;
  const roundTrip = 2 * delay.ofNormal(0);
  const troubles = [
    ...(pauses ? [{ ...pauses, kind: 'pause' as const }] : []),
    ...outages.map((one) => ({ ...one, kind: 'outage' as const })),
  ];
  const longer = troubles.map(
    ({ kind, every, for: length }) =>
      (MONTH / every) * onAverage((luck) => length.tail(outlook.survives(kind, luck, roundTrip))),
  );
  const lost = (MONTH / interval) * onAverage((luck) => loss ** outlook.losses(luck));
  return sum([lost, ...longer]);
}
