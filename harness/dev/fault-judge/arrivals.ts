/** Compares what happened to a message with what had to happen. */
import type { Ms } from '../../base/model/cluster.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { describeLawSum, rankInLawSum } from './delay-laws.ts';
import type { TracedMessage } from './evidence.ts';
import type { ExpectedArrival, ExpectedMessage, JudgedRoute } from './expectation.ts';
import type { FaultJudgement } from './judgement.ts';
import { overlapsAny, postponeByPauses } from './node-timeline.ts';
import { DRAW_ROUNDING_MS } from './passage.ts';

export interface ArrivalContext {
  readonly route: JudgedRoute;
  /** Names the link in messages. */
  readonly label: string;
  readonly showsCopies: boolean;
  readonly judgement: FaultJudgement;
}

export function judgeArrival(context: ArrivalContext, { message, arrival }: ExpectedMessage): void {
  const { label, judgement } = context;
  const problem = findProblem(context.route, message, arrival);
  if (problem) {
    judgement.addViolation(`${label}: the message sent at ${formatMs(message.sentAt)} ${problem}`);
    judgement.judged++;
    return;
  }
  const isLost = message.arrivals.length === 0;
  const lossExcuse = arrival?.loss === 'uncertain' ? 'lost at the edge of a cut' : arrival?.lossExcuse;
  const excuse = isLost ? lossExcuse : arrival?.delayExcuse;
  if (excuse) judgement.addUnjudged(excuse);
  else judgement.judged++;
  if (arrival) addDraws(context, message, arrival);
}

function findProblem(
  route: JudgedRoute,
  { sentAt, arrivals: [arrivedAt, ...copies] }: TracedMessage,
  expected: ExpectedArrival | undefined,
): string | undefined {
  if (arrivedAt === undefined) return expected?.loss === 0 && !expected.lossExcuse ? 'was lost' : undefined;
  const took = `took ${formatMs(arrivedAt - sentAt)}`;
  if (!expected) return `${took}, but must not arrive`;
  const { earliest, latest } = expected.window;
  if (arrivedAt < earliest) return `${took} instead of at least ${formatMs(earliest - sentAt)}`;
  if (arrivedAt > latest) return `${took} instead of at most ${formatMs(latest - sentAt)}`;
  const isInside = ({ from, until }: { from: Ms; until: Ms }): boolean =>
    from + route.tolerances.rounding < arrivedAt && arrivedAt < until - route.tolerances.rounding;
  if ([...route.receiver.crashes, ...route.receiver.pauses].some(isInside))
    return `${took}, and reached a node that was not running`;
  return findCopyProblem(route, copies, expected);
}

function findCopyProblem(
  { receiver, tolerances }: JudgedRoute,
  copies: readonly Ms[],
  { delivery, window }: ExpectedArrival,
): string | undefined {
  if (copies.length === 0) return undefined;
  const maxCopies = Math.max(...delivery.delayedIn.map(({ duplications }) => duplications.length));
  if (copies.length > maxCopies) return `arrived ${copies.length + 1} times`;
  const laws = delivery.delayedIn.flatMap(({ duplications }) => duplications.map(({ after }) => after));
  const soonest = delivery.exit.earliest + Math.floor(Math.min(...laws.map(({ min }) => min)));
  const last = postponeByPauses(receiver, window.latest + Math.ceil(Math.max(...laws.map(({ max }) => max))));
  const misplaced = copies.find(
    (copy) => copy < soonest - tolerances.rounding || copy > last + tolerances.rounding,
  );
  return misplaced === undefined ? undefined : `has a copy that arrived at ${formatMs(misplaced)}`;
}

/**
 * Adds the message's random draws to the statistics. Whether a message is used never depends on its own
 * draws, because that would bias them.
 */
function addDraws(context: ArrivalContext, message: TracedMessage, expected: ExpectedArrival): void {
  const { route, judgement } = context;
  const { loss, lossExcuse, delayExcuse, window, delivery } = expected;
  if (lossExcuse || loss === 'uncertain') return;
  const [arrivedAt] = message.arrivals;
  if (loss > 0) judgement.draws.addEvent('loss', loss, arrivedAt === undefined);

  const isDisturbed = delayExcuse || overlapsAny(route.receiver.pauses, window.earliest, window.latest);
  if (arrivedAt === undefined || isDisturbed || delivery.delayedIn.length > 1) return;
  addDelayDraw(context, arrivedAt, expected);
  if (context.showsCopies) addCopyDraws(context, message, expected);
}

function addDelayDraw(
  { route, judgement }: ArrivalContext,
  arrivedAt: Ms,
  { delivery, mayQueue }: ExpectedArrival,
): void {
  const { delay, randomDelays } = delivery.delayedIn[0]!;
  if (randomDelays.length === 0) return;
  const { baseDelay, rounding, lateness } = route.tolerances;
  const laws = [...randomDelays, baseDelay];
  const error = rounding + DRAW_ROUNDING_MS * randomDelays.length;
  // A message that may have waited for another shows only that its own delay was no longer.
  const shortest = mayQueue ? -Infinity : arrivedAt - lateness - delivery.entry.latest - delay - error;
  const longest = arrivedAt - delivery.entry.earliest - delay + error;
  const label = `${mayQueue ? 'delay in a queue' : 'delay'}: ${describeLawSum(laws)}`;
  judgement.draws.addRank(label, rankInLawSum(laws, shortest, longest));
}

function addCopyDraws(
  { route, judgement }: ArrivalContext,
  { arrivals }: TracedMessage,
  { delivery, window }: ExpectedArrival,
): void {
  const { duplications } = delivery.delayedIn[0]!;
  if (duplications.length === 0) return;
  const { receiver, timeline, tolerances, end } = route;
  const lastCopy = window.latest + sumBy(duplications, ({ after }) => after.max);
  const refusals = timeline
    .filter(({ cuts }) => cuts.has('refuse'))
    .map((refusal) => ({ from: refusal.start.earliest, until: refusal.end.latest }));
  const obstacles = [...refusals, ...receiver.crashes, ...receiver.pauses];
  if (lastCopy >= end || overlapsAny(obstacles, window.earliest, lastCopy)) return;

  const noCopyProbability = duplications.reduce((product, { rate }) => product * (1 - rate), 1);
  judgement.draws.addEvent('duplicate', 1 - noCopyProbability, arrivals.length > 1);
  if (duplications.length > 1 || arrivals.length < 2) return;
  const { after } = duplications[0]!;
  const gap = arrivals[1]! - arrivals[0]!;
  const error = tolerances.rounding + tolerances.lateness + DRAW_ROUNDING_MS;
  judgement.draws.addRank(
    `time between copies: ${after.text}`,
    rankInLawSum([after], gap - error, gap + error),
  );
}

function formatMs(time: Ms): string {
  return `${time.toFixed(1)} ms`;
}
