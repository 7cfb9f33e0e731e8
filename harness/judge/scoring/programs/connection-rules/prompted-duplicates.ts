/** The part of `one-connection` that concerns the application's calls and the events of a page. */
import { listPageConditions } from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { ConnectionHistory, SocketLife } from './history.ts';

/** A client may wait this long before it acts on a call or an event. A judgement call. */
export const MAX_PROMPT_DELAY_MS: Ms = 1000;

/** The event with which a page learns that a condition has ended. */
export const EVENTS_BY_CONDITION = { hidden: 'visibilitychange', offline: 'online' } as const;

/**
 * Names the call or the event that has opened one of a client's new connections. Returns undefined if there is
 * none, or if the connections may be a pool, which has no call of `up()` for each or one for each answer.
 */
export function findOpeningPrompt(
  history: ConnectionHistory,
  client: NodeId,
  renewed: readonly SocketLife[],
): string | undefined {
  const prompt = findPromptBefore(
    history,
    client,
    renewed.map(({ beganAt }) => beganAt),
  );
  if (!prompt) return undefined;
  const { end } = history;
  const counts = history.list('counts', client);
  const countUpCalls = (until: Ms): number => counts.findLast(({ at }) => at <= until)?.upCalls ?? 0;
  const sinceFirst = countUpCalls(end) - countUpCalls(Math.min(...renewed.map(({ beganAt }) => beganAt)));
  const opened = history.listSockets(client).filter((socket) => history.isRenewed(socket));
  return renewed.length <= sinceFirst && sinceFirst <= opened.length ? prompt : undefined;
}

/** Names the last call or event that came just before one of the times, at which a client began to connect. */
export function findPromptBefore(
  history: ConnectionHistory,
  client: NodeId,
  times: readonly Ms[],
): string | undefined {
  return listPrompts(history, client).findLast(({ at }) =>
    times.some((time) => at <= time && time <= at + MAX_PROMPT_DELAY_MS && history.traffic.isIdle(time)),
  )?.text;
}

/** Names a call or an event that began an attempt beside a socket, even if that attempt has not lasted. */
export function findPromptBeside(
  history: ConnectionHistory,
  client: NodeId,
  { beganAt }: SocketLife,
  until: Ms,
): string | undefined {
  const attempts = history.list('connect', client).filter(({ at }) => beganAt <= at && at <= until);
  return findPromptBefore(
    history,
    client,
    attempts.map(({ at }) => at),
  );
}

function listPrompts(history: ConnectionHistory, client: NodeId): { at: Ms; text: string }[] {
  const { plan, faultRecords } = history.trial;
  const calls = history.list('called', client).map(({ at, name }) => ({ at, text: `a call of ${name}()` }));
  const events = faultRecords.flatMap(({ faultEvent, ended }) => {
    const [condition] = listPageConditions(plan.faultEvents[faultEvent]!.effect, client);
    if (condition === undefined || condition === 'frozen') return [];
    return { at: ended[0], text: `the event ${EVENTS_BY_CONDITION[condition]}` };
  });
  return [...calls, ...events];
}
