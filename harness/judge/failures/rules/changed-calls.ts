/** Names one of the functions that stopped or multiplied after the reconnects. */
import { type ChangedFunction, classifyCallCountChange } from '../../../base/call-counts.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { formatList } from '../../../base/util/text.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import { getSite, listFirings } from '../log-index.ts';
import { referToOpening } from './drop.ts';
import type { RuleContext, RuleFinding } from './rule.ts';

const DIAGNOSES = {
  stopped: {
    rule: 'function-stopped',
    effect: 'no longer runs',
    fix: 'Add the listeners to each new socket, and start again what the lost connection has stopped.',
  },
  multiplied: {
    rule: 'function-multiplied',
    effect: 'runs more often',
    fix: 'Add each listener or timer once, or remove the old one before a new connection adds its own.',
  },
} as const;

const SERVER_FIX =
  'This function is the server’s. Let the client send each subscription once on every connection.';

/** @param ofTimers what the rules on leaked timers and stopped heartbeats find in this trial */
export function explainChangedCalls(
  context: RuleContext,
  { node, since, at }: Symptom,
  ofTimers: readonly RuleFinding[],
): RuleFinding | undefined {
  const { index, locator, calls } = context;
  const up = index.list('up', node, { after: -Infinity, until: since }).at(-1);
  const opening = referToOpening(context, node, up?.connection);
  const openingFile = opening && locator.locate(opening)?.file;
  const located = (calls?.changed ?? []).map((any) => ({
    ...any,
    location: locator.locate({ site: undefined, frame: any.frame }),
  }));
  const own = located.filter(({ location }) => !location?.library);
  const preferred = own.length > 0 ? own : located;
  const unexplained = preferred.filter(
    (any) => !ofTimers.some((finding) => followsTimer(context, any, finding, at - since)),
  );
  const chosen =
    unexplained.find(({ location }) => location?.file === openingFile) ??
    unexplained.find((any) => !isInServer(context, any)) ??
    unexplained[0];
  if (!chosen) return ofTimers[0];

  const { rule, effect, fix } = DIAGNOSES[classifyCallCountChange(chosen.calls)!];
  const [first, ...later] = chosen.calls;
  return {
    diagnosis: {
      rule,
      cause: `After a reconnect, ${chosen.name === '' ? 'a function' : `${chosen.name}()`} ${effect}.`,
      evidence: `In ${formatLength(at - since)}, it ran ${first} times on the first connection, and ${formatList(later.map(String))} times on the later ones. In a control without faults, it stayed steady.`,
      fix: isInServer(context, chosen) ? SERVER_FIX : fix,
    },
    events: [up],
    call: { site: undefined, frame: chosen.frame },
  };
}

/** Whether a function ran once for each firing of a faulty timer, so that both have one cause. */
function followsTimer(
  { index }: RuleContext,
  { calls }: ChangedFunction,
  { call, diagnosis }: RuleFinding,
  window: number,
): boolean {
  const timer = index.timers.find((any) => any.set.site === call.site && listFirings([any]).length > 0);
  const change = diagnosis?.rule === 'leaked-timer' ? 'multiplied' : 'stopped';
  return (
    timer !== undefined &&
    classifyCallCountChange(calls) === change &&
    Math.abs(calls[0]! - window / timer.set.delay) <= 1
  );
}

/**
 * Whether only the server uses the file of a function. Calls are counted for both ends together, so the
 * answer comes from the stacks in the event log.
 */
function isInServer({ index: { log } }: RuleContext, { frame }: ChangedFunction): boolean {
  const isInFile = log.sites.map(({ frames }) => frames.some(({ file }) => file === frame.file));
  const events = log.events.filter((event) => isInFile[getSite(event) ?? -1]);
  return events.length > 0 && events.every((event) => 'node' in event && event.node === 'server');
}
