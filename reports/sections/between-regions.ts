/** What `flatline tune --network` adds to an answer: the round trip, and the rule of the system for it. */
import type { Ms } from '../../harness/base/model.ts';
import { formatRoundedMilliseconds } from '../../harness/base/util/format-time.ts';
import type { System } from '../../harness/catalogue/systems/model/define.ts';
import { parsedParams } from '../../harness/catalogue/systems/model/modelled-detector.ts';
import type { AnswerOption, AnswerResult } from '../../harness/judge/tuning/result.ts';
import { MEDIANS } from '../../harness/trace/generate/regions/regions.ts';
import { type Block, type ColumnOf, text, words } from '../model.ts';
import { valueText } from './options.ts';

type Network = NonNullable<AnswerResult['network']>;

/** What comes before all else: whether the settings fit these regions. Undefined if nothing decides that. */
export function verdictOnRegions({ network, today }: AnswerResult, system: System): string | undefined {
  if (!network) return undefined;
  const { rule, roundTrip } = network;
  const limit = parsedParams(system.model(today))['answerTimeout'] as Ms | undefined;
  if (limit !== undefined && limit <= roundTrip)
    return `These regions are too far apart: the response timeout is ${formatRoundedMilliseconds(limit)}, but a round trip takes ${formatRoundedMilliseconds(roundTrip)}.`;
  if (!rule) return undefined;
  const [yours, least] = [today[rule.setting]!, rule.least].map((ms) => valueText(system, rule.setting, ms));
  return rule.kept
    ? `${rule.setting} ${yours} is long enough for these regions (minimum: ${least}).`
    : `${rule.setting} ${yours} is too short for these regions (minimum: ${least}).`;
}

export function aboutRegions(result: AnswerResult, system: System): Block[] {
  const { network } = result;
  if (!network) return [];
  const { pairs, roundTrip, source, rule } = network;
  const between = `between ${pairs[0]!.between.join(' and ')}`;
  const which = pairs.length > 1 ? `The longest round trip, ${between},` : `A round trip ${between}`;
  const sentences = [
    `${which} takes ${formatRoundedMilliseconds(roundTrip)}.`,
    ...aboutRule(result, network, system),
  ];
  return [
    text(sentences.join(' '), rule && (rule.kept ? 'pass' : 'fail')),
    text(`${MEDIANS} Source: ${source}.`, 'aside'),
    ...aboutInterval(result, network, system),
  ];
}

function aboutRule({ options, today }: AnswerResult, { rule }: Network, system: System): string[] {
  if (!rule) return [];
  const { setting, least, kept } = rule;
  const { source, atLeast } = system.roundTrips!;
  const asked = `According to ${source}, ${setting} must be at least ${atLeast} round trips.`;
  if (kept) return [asked];
  const enough = options.find(({ values }) => values[setting]! >= least);
  if (enough) return [asked, `Use ${valueText(system, setting, enough.values[setting]!)} or more.`];
  const problem =
    system.problem?.({ ...today, [setting]: least }) ??
    'no value that long is compatible with your other settings';
  return [asked, `However, ${problem}, so choose regions that are closer together.`];
}

/** Only if it is shorter than asked: a longer one does no harm as long as the system accepts it. */
function aboutInterval({ today }: AnswerResult, { roundTrip }: Network, system: System): Block[] {
  const { interval } = system.roundTrips ?? {};
  if (!interval || today[interval.name]! >= interval.from * roundTrip) return [];
  const { name } = interval;
  const from = Math.ceil(interval.from * roundTrip);
  const to = Math.floor(interval.to * roundTrip);
  const written = (ms: Ms): string => valueText(system, name, ms);
  return [
    text(
      `${name} should be close to the round-trip time: ${written(from)} to ${written(to)}. The current value, ${written(today[name]!)}, sends more heartbeats than needed.`,
    ),
  ];
}

/** Marks the value of today if it breaks the rule. No other value in the table does. */
export function ruleColumn(network: Network | undefined, system: System): ColumnOf<AnswerOption>[] {
  const { rule } = network ?? {};
  if (!rule || rule.kept) return [];
  return [
    words<AnswerOption>(`${system.roundTrips!.atLeast} round trips`, ({ values }) =>
      values[rule.setting]! < rule.least ? { text: 'too short', verdict: 'fail' } : 'enough',
    ),
  ];
}
