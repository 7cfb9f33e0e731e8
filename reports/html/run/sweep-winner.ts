/** Renders the winner of a sweep of heartbeat intervals as three figures. */
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { describeFindings } from '../../findings.ts';
import {
  chooseSweepTraffic,
  describeSweepCaveats,
  findHeadlineStep,
  findStepWinnerName,
  type IntervalSweepFinding,
} from '../../frontier.ts';
import {
  formatByteRate,
  formatFalsePositiveRate,
  formatObservedLinkTime,
  formatRateConfidenceInterval,
} from '../../quantities.ts';
import { CRASH_NOUN, formatFailureCount } from '../../timed-failure.ts';
import { renderWithUnbrokenNames } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import { needsChart } from './charts.ts';
import type { RunPageContext } from './page.ts';

/** Returns the sweep whose winner the headline names, if charts show its other intervals. */
export function findHeadlineSweep({ result, mainGroups }: RunPageContext): IntervalSweepFinding | undefined {
  const finding = result.findings.find((other) => other.kind === 'interval frontier');
  if (!finding || !mainGroups.some(needsChart)) return undefined;
  if (describeFindings(result)[0]?.kind !== finding.kind) return undefined;
  return findHeadlineStep(finding).verdict === 'within budget' ? finding : undefined;
}

export function renderSweepWinner(finding: IntervalSweepFinding, { result, groups }: RunPageContext): Html {
  const { statistic } = finding;
  const step = findHeadlineStep(finding);
  const { [statistic]: time, p50, crashes, perHour, observedTime, traffic } = step.best!;
  const { bytesPerSecond, qualifier } = chooseSweepTraffic(finding, groups);
  const { rateUnit } = groups.find(({ title }) => title === step.group)!;
  const bounds = formatRateConfidenceInterval(perHour, rateUnit);
  const median = statistic !== 'p50' && html`, <span class="word">p50 ${formatMeasuredSeconds(p50)}</span>`;
  const caveats = describeSweepCaveats(finding, result);
  return html`<dl class="stats sweep">
<div><dt>Detection time of ${findStepWinnerName(step, groups)}</dt><dd>${formatMeasuredSeconds(time)} <small>${statistic}${crashes > 0 && ` of ${formatFailureCount(crashes, CRASH_NOUN)}`}${median}</small></dd></div>
<div><dt>False positives per link-${rateUnit}</dt><dd>${formatFalsePositiveRate(perHour, rateUnit)} <small>${bounds !== '' && html`95% CI ${bounds} `}<span class="word">in ${formatObservedLinkTime(observedTime, rateUnit)}</span></small></dd></div>
${traffic && html`<div><dt>Traffic per ${traffic.per}</dt><dd>${formatByteRate(bytesPerSecond(traffic))} <small>${qualifier}</small></dd></div>`}
</dl>${caveats !== '' && html`<p class="lead">${renderWithUnbrokenNames(caveats)}</p>`}`;
}
