/** The line in the header of the run page that says what was run. */

import { formatHeartbeatRhythm } from '../../../harness/base/model/exchange.ts';
import { getReportedOrigin } from '../../../harness/base/model/scenario-identity.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatList, pluralize } from '../../../harness/base/util/text.ts';
import { listExchanges } from '../../../harness/judge/scoring/totals/row-pattern.ts';
import { isLiveRepeat } from '../../../harness/judge/scoring/totals/summary.ts';
import { formatIntervalsInUse } from '../../wording/heartbeat-setup.ts';
import { formatObservedLinkTime } from '../../wording/quantities.ts';
import type { RunPageContext } from './page.ts';

/**
 * Summarises what was run, as in "two-regions, simulated, heartbeat every 1 s, 50 link-days". A scenario
 * counts once, even if it ran at several heartbeat intervals, or was repeated live.
 */
export function describeRunScope({ result, groups, mainGroups }: RunPageContext): string {
  const hidden = groups.filter((group) => !mainGroups.includes(group)).flatMap(({ scenarios }) => scenarios);
  const measured = result.scenarios.filter((scenario) => !isLiveRepeat(scenario, result.scenarios));
  const distinct = measured.filter((scenario) => !hidden.includes(scenario));
  const origins = unique(measured.map(getReportedOrigin)).filter((origin) => origin !== 'real');
  const intervals = formatIntervalsInUse({ scenarios: measured });
  const [group, otherGroup] = mainGroups;
  const isObserved = group && !otherGroup && group.observedTime > 0;
  return [
    distinct.length === 1 ? distinct[0]!.name : pluralize(distinct.length, 'scenario'),
    origins.length > 0 && formatList(origins),
    intervals !== undefined && formatHeartbeatRhythm(measured.flatMap(listExchanges), intervals),
    isObserved && formatObservedLinkTime(group.observedTime, group.rateUnit),
  ]
    .filter(Boolean)
    .join(', ');
}
