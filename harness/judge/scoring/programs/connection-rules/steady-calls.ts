/** The rule `steady-calls`: after a reconnect, a program runs its functions as often as before. */
import { listCallWindows } from '../../../../base/call-counts.ts';
import { isInVirtualTime } from '../../../../base/subject.ts';
import { pluralize } from '../../../../base/util/text.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';

export const STEADY_CALLS_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'after a reconnect, functions run as often as before',
  level: 'warn',
  appliesTo: 'own-client',
  scenario: 'after-recovery',
  needsSimulation: true,
  judge: judgeCalls,
});

function judgeCalls(history: ConnectionHistory): RuleOutcome {
  const { plan, end } = history.trial;
  const client = history.clients[0]!;
  const windows = listCallWindows(plan);
  const later = windows.slice(1);
  if (later.length === 0 || !isInVirtualTime(plan.pattern)) return notJudged('calls-not-counted');
  if (end.early) return notJudged('ended-early');
  const ups = history.list('up', client);
  const hasReconnected = later.every(({ from }, i) =>
    ups.some(({ at }) => windows[i]!.until <= at && at < from),
  );
  if (!end.calls || !hasReconnected) return notJudged('unsteady-connection');
  const { changed, hasMessages } = end.calls;
  if (changed.length === 0) return hasMessages ? RULE_HELD : notJudged('listeners-not-reached');
  const description = `${nameNode(client)} behaved differently after each of ${pluralize(later.length, 'reconnect')}`;
  return history.reportDefect('changed-calls', client, later[0]!, description);
}
