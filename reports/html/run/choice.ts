/**
 * States which configuration to choose, at the budget and the heartbeat interval that the reader has selected.
 * The statement is the page's headline, unless a verdict leads. It then stands above its chart.
 */

import type { Finding } from '../../../harness/base/result/findings.ts';
import { memoizeWeak } from '../../../harness/base/stats/memoize.ts';
import { resolveFalsePositiveBudget } from '../../../harness/judge/scoring/totals/budget.ts';
import { describeFindings, isHeadline } from '../../findings/index.ts';
import { formatBudgetFlag } from '../../findings/next-run.ts';
import { ANSWER_KINDS, type FindingStatement } from '../../findings/statement.ts';
import { describeFasterCurve } from '../../sections/fit-hint.ts';
import { renderCommand, renderHeadline, renderWithUnbrokenNames } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import { renderForEachBudget } from './budget.ts';
import { isFitted } from './budget-options.ts';
import { renderIntervalAdvice } from './interval-advice.ts';
import { renderAtInterval } from './interval-switch.ts';
import {
  type DisplayedScenarioGroup,
  findGroupAt,
  findSweep,
  listIntervalGroups,
  type RunPage,
  type RunPageContext,
} from './page.ts';
import { renderPrice } from './price.ts';

const getStatementCache = memoizeWeak(
  (_: RunPageContext) => new Map<DisplayedScenarioGroup, FindingStatement | undefined>(),
);

/** Describes a group's choice with the same findings and words as the terminal. */
export function describeChoice(
  page: RunPageContext,
  group: DisplayedScenarioGroup,
): FindingStatement | undefined {
  const cache = getStatementCache(page);
  if (!cache.has(group)) {
    const findings = page.result.findings.flatMap((finding) => selectForGroup(finding, group));
    const statements = describeFindings({ ...page.result, findings });
    cache.set(
      group,
      statements.find(({ kind }) => ANSWER_KINDS.includes(kind)),
    );
  }
  return cache.get(group);
}

function selectForGroup(finding: Finding, { title }: DisplayedScenarioGroup): Finding[] {
  if (finding.kind === 'interval frontier') {
    const step = finding.steps.find(({ group }) => group === title);
    // An interval that the traffic limit excludes has no winner, as its own finding says.
    const isAllowed = step !== undefined && (step.best?.exceededLimits ?? []).length === 0;
    if (!isAllowed) return [];
    return [step.interval === finding.mainInterval ? finding : { ...finding, mainInterval: step.interval }];
  }
  const about = 'group' in finding ? finding.group : undefined;
  return ANSWER_KINDS.includes(finding.kind) && about === title ? [finding] : [];
}

/** Whether a statement is about the choice in a group that has a statement of its own, beside its chart. */
export function isStatedAsChoice({ kind, about }: FindingStatement, { own, choosable }: RunPage): boolean {
  if (!ANSWER_KINDS.includes(kind)) return false;
  return choosable.some((main) =>
    kind === 'interval frontier'
      ? findSweep(own, main)?.title === about
      : listIntervalGroups(own, main).some(({ title }) => title === about),
  );
}

/** Returns the group whose choice is the headline of the run, if there is one. */
export function findHeadlineGroup({ own, choosable }: RunPage): DisplayedScenarioGroup | undefined {
  return choosable.find((group) => isHeadline(describeChoice(own, group), own.result));
}

/** Renders the choice in a group, or in each interval of its sweep, at every budget. */
export function renderChoice(run: RunPage, main: DisplayedScenarioGroup): Html {
  const isFirst = main === findHeadlineGroup(run);
  const versions = renderForEachBudget(run, (page) => {
    const statements = listIntervalGroups(run.own, main).map((ownGroup) => {
      const group = findGroupAt(page, ownGroup);
      const caveat = page !== run.own && renderOtherBudgetCaveat(group);
      return renderAtInterval(group, page.result, html`${renderStatement(page, group, isFirst)}${caveat}`);
    });
    const sweep = findSweep(page, main);
    return html`${statements}${sweep && renderIntervalAdvice(sweep)}`;
  });
  return html`<div class="choice" aria-live="polite">${versions}</div>`;
}

function renderStatement(page: RunPageContext, group: DisplayedScenarioGroup, isFirst: boolean): Html {
  const statement = describeChoice(page, group);
  if (!statement) return html``;
  const { text, short, more = '', command } = statement;
  const title = short?.headline ?? text;
  const lead = short?.lead ?? more;
  const hint = describeFasterCurve(group);
  return html`${isFirst ? renderHeadline(title) : html`<p class="title">${renderWithUnbrokenNames(title)}</p>`}
${lead !== '' && html`<p class="lead">${renderWithUnbrokenNames(lead)}</p>`}${renderPrice(group, findSweep(page, group)?.groups)}${renderCommand(command)}${hint !== undefined && html`<p class="lead">${renderWithUnbrokenNames(hint)}</p>`}`;
}

/** Cliffs and the reserve of a calculated rate are judged only at the run's own budget. */
function renderOtherBudgetCaveat(group: DisplayedScenarioGroup): Html {
  if (!group.winner || isFitted([group])) return html``;
  const flag = formatBudgetFlag(resolveFalsePositiveBudget(group), group.rateUnit);
  const isCalculated = group.winner.perHour.isCalculated === true;
  return html`<p class="aside">${isCalculated && 'Calculated for exactly these faults. '}The run had another budget. To check the reserve at this one, run it with <code>${flag}</code>.</p>`;
}
