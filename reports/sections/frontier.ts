/** The frontier of an interval sweep as a table: one row for each heartbeat interval. */
import type { FrontierStep } from '../../harness/base/result.ts';
import { greatest, least } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatList } from '../../harness/base/util/text.ts';
import type { Group } from '../../harness/judge/scoring/summary.ts';
import {
  bestNameAt,
  type FrontierFinding,
  featuredStep,
  hasInconclusiveCheck,
  limitName,
} from '../frontier.ts';
import { figures, type Table, tableOf, words } from '../model.ts';
import {
  showByteRate,
  showExposure,
  showHeartbeatInterval,
  showNumber,
  showRateWithInterval,
} from '../quantities.ts';
import { fewOf } from '../text.ts';

type Best = NonNullable<FrontierStep['best']>;

export function frontierTable(finding: FrontierFinding, groups: readonly Group[]): Table {
  const { steps, statistic, group, byThresholds } = finding;
  const ofBest = (show: (best: Best) => string) => (step: FrontierStep) =>
    step.best ? show(step.best) : '–';
  return tableOf<FrontierStep>(
    steps,
    [
      words('heartbeat interval', ({ interval }) => showHeartbeatInterval(interval)),
      words(`fastest within ${byThresholds ? 'thresholds' : 'budget'}`, (step) => ({
        text: bestNameAt(step, groups),
        ...(step.verdict !== 'within budget' && { mark: '!' }),
      })),
      figures(
        'detection p50',
        ofBest(({ p50 }) => formatMeasuredSeconds(p50)),
      ),
      figures(
        'p99',
        ofBest(({ p99 }) => (statistic === 'p99' ? formatMeasuredSeconds(p99) : '–')),
      ),
      figures(
        'false positives /link-hour',
        ofBest(({ perHour }) => showRateWithInterval(perHour)),
      ),
      figures(
        'msg/s',
        ofBest(({ traffic }) => (traffic ? showNumber(traffic.messages) : '–')),
      ),
      figures(
        'on the wire',
        ofBest(({ traffic }) => (traffic ? showByteRate(traffic.wireBytes) : '–')),
      ),
    ],
    {
      title: `Detection time against overhead${group === undefined ? '' : ` in ${group}`}`,
      markOf: (step) =>
        step === featuredStep(finding) && step.verdict === 'within budget' ? 'winner' : undefined,
      notes: [
        ...verdictNotes(finding, groups),
        [exposureNote(steps), !byThresholds && limitNote(steps), dominatedNote(steps)]
          .filter(Boolean)
          .join(' '),
      ],
    },
  );
}

function verdictNotes(finding: FrontierFinding, groups: readonly Group[]): string[] {
  const hasOpenChecks = finding.steps.some((step) => hasInconclusiveCheck(step, groups));
  const meanings = {
    undecided: `the run is too short to show that this configuration is within ${limitName(finding)}${hasOpenChecks ? ' and passes its checks' : ''}`,
    'over budget': 'no configuration is within the budget, and this one is the closest',
    'none eligible': 'every configuration missed crashes or was ruled out',
  };
  const meaningOf = ({ verdict, missing }: FrontierStep): string | undefined => {
    if (missing)
      return `there are no valid results for ${fewOf(missing)}, so this interval cannot be compared`;
    return verdict === 'within budget' ? undefined : meanings[verdict];
  };
  return [...Map.groupBy(finding.steps, meaningOf)].flatMap(([meaning, affected]) =>
    meaning === undefined ? [] : `! At ${intervalsOf(affected)}, ${meaning}.`,
  );
}

/** Rows whose observed times differ by more than this factor cannot share one figure. */
const SIMILAR_EXPOSURE = 1.25;

function exposureNote(steps: readonly FrontierStep[]): string {
  const { observedTime, traffic } = steps.find(({ best }) => best)!.best!;
  const times = steps.flatMap(({ best }) => best?.observedTime ?? []);
  const shortest = least(times);
  const longest = greatest(times);
  const exposure =
    longest <= SIMILAR_EXPOSURE * shortest
      ? `about ${showExposure(observedTime)}`
      : `between ${showExposure(shortest)} and ${showExposure(longest)}`;
  return `Traffic is per ${traffic?.per ?? 'link'}. Each row covers ${exposure}.`;
}

function limitNote(steps: readonly FrontierStep[]): string {
  const limited = steps.filter(
    ({ verdict, best }) => verdict === 'within budget' && best!.limitedBy.length > 0,
  );
  const byScenario = Map.groupBy(limited, ({ best }) => best!.limitedBy[0]!);
  const sentences = [...byScenario].map(
    ([scenario, own]) =>
      `At ${intervalsOf(own)}, the next faster configuration had too many false positives in the ${scenario} scenario.`,
  );
  return sentences.join(' ');
}

function dominatedNote(steps: readonly FrontierStep[]): string {
  const dominated = steps.filter(({ best }) => best?.isDominated);
  return dominated.length > 0
    ? `At ${intervalsOf(dominated)}, the extra traffic gains nothing: a longer interval is just as fast.`
    : '';
}

function intervalsOf(steps: readonly FrontierStep[]): string {
  return formatList(steps.map(({ interval }) => showHeartbeatInterval(interval)));
}
