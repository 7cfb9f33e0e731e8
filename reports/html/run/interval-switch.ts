/**
 * Lets readers switch between the heartbeat intervals of a sweep without JavaScript. CSS hides the content of
 * each interval whose radio button is not checked, so a page without the buttons shows every interval.
 */
import type { Result } from '../../../harness/base/result.ts';
import { formatDurationExact } from '../../../harness/base/util/format-time.ts';
import {
  findIntervalSweeps,
  type HeartbeatIntervalSweep,
} from '../../../harness/judge/scoring/conclusions/frontier.ts';
import type { ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { formatHeartbeatInterval } from '../../wording/quantities.ts';
import { type Html, html } from '../markup.ts';

export function renderIntervalSwitch({ groups, main }: HeartbeatIntervalSweep, result: Result): Html {
  const buttons = groups.map(
    (group) =>
      html`<label><input type="radio" name="interval:${getGroupKey(main, result)}" id="interval:${getGroupKey(group, result)}" value="${formatDurationExact(group.scenarios[0]!.interval)}"${group === main && html` checked`}>${formatHeartbeatInterval(group.scenarios[0]!.interval)}</label>`,
  );
  return html`<div role="radiogroup" aria-label="Heartbeat interval"><b>Interval</b><span class="buttons">${buttons}</span></div>`;
}

/** Shows content only while its group's interval is selected. A group outside a sweep is always shown. */
export function renderAtInterval(group: ScenarioGroup, result: Result, content: Html): Html {
  if (!group.scenarios[0]!.sweep) return content;
  return html`<div data-interval="${getGroupKey(group, result)}">${content}</div>`;
}

export function buildIntervalVisibilityCss(result: Result): string {
  return findIntervalSweeps(result.scenarios)
    .flatMap(({ groups }) => groups.map((group) => getGroupKey(group, result)))
    .map((key) => `main:has([id="interval:${key}"]:not(:checked)) [data-interval="${key}"]{display:none}`)
    .join('\n');
}

function getGroupKey(group: ScenarioGroup, { scenarios }: Result): number {
  return scenarios.findIndex(({ id }) => id === group.scenarios[0]!.id);
}
