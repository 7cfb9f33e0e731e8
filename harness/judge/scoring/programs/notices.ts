/** Turns the notices of a connection system's ends into warnings. */
import { getPageCondition, getSendingNode } from '../../../base/effects.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { RoleNotice } from '../../../base/notice.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** Bounds the size of a result, because URLs can contain IDs. */
const MAX_NOTICE_SUBJECTS = 20;

const UNTESTED_502_NOTICE: RoleNotice = {
  id: 'untested-502',
  message:
    'the 502 of a proxy was not tested: flatline cannot answer inside TLS or HTTP/2, and refused those connections instead',
  advice: 'if an HTTP proxy is on your path, also run the test over plain HTTP/1',
};

const NO_ACTION_NOTICE: RoleNotice = {
  id: 'no-action',
  message:
    'no offered function sent data on a healthy connection, so using the client during a reconnect is untested',
  advice: "offer its usual action, as in offer({ send: () => socket.send('hello') })",
};

const QUIET_FUNCTION_NOTICE: RoleNotice = {
  id: 'quiet-function',
  message: 'an offered function was not expected to connect, because no call of it sent data or connected',
  advice: 'if it should connect, offer it as `reconnect`',
};

/** Leaves out the notices on late heartbeats that the trial's faults, or another notice, explain better. */
export function listNoticeWarnings({ plan, product }: RecordedTrial): ResultWarning[] {
  const isOpaque = product?.events?.some(({ kind }) => kind === 'opaque-traffic');
  const notices = [...(product?.notices ?? []), ...(isOpaque ? [UNTESTED_502_NOTICE] : [])];
  notices.push(...listOfferNotices(plan));
  if (notices.length === 0) return [];
  const conditions = plan.faultEvents
    .filter(({ effect }) => getSendingNode(effect) === undefined)
    .map(({ effect }) => getPageCondition(effect));
  const isOnlyHidden = conditions.length > 0 && conditions.every((condition) => condition === 'hidden');
  const wasDropped = notices.some(({ id }) => id === 'unstated-server-timeout');
  const isRelevant = ({ id }: RoleNotice): boolean => {
    if (id === 'unstated-server-timeout') return !conditions.includes('frozen');
    return id !== 'hidden-heartbeat-gap' || (isOnlyHidden && !wasDropped);
  };
  return notices.filter(isRelevant).map(toNoticeWarning);
}

/** Says what the scenarios that call every offered function could not test. */
function listOfferNotices({ scenario: { chaos }, pattern }: TrialPlan): RoleNotice[] {
  if (chaos?.aim !== 'call' && chaos?.aim !== 'give-up') return [];
  const { names = [], quietNames = [] } = requireConnectionSystem(pattern).actions ?? {};
  const notices = quietNames.map((name) => ({ ...QUIET_FUNCTION_NOTICE, subject: `${name}()` }));
  const lacksSender = chaos.aim === 'call' && chaos.trial === undefined && names.length === quietNames.length;
  return lacksSender ? [...notices, NO_ACTION_NOTICE] : notices;
}

export function toNoticeWarning({ id, message, subject, advice }: RoleNotice): ResultWarning {
  return { id, message, advice, subjects: subject === undefined ? [] : [subject] };
}

/** Returns one warning for each message, with the subjects of all in alphabetical order. */
export function mergeNoticeWarnings(warnings: readonly ResultWarning[]): ResultWarning[] {
  const byMessage = Map.groupBy(warnings, ({ message }) => message);
  return [...byMessage.keys()].sort().map((message) => {
    const group = byMessage.get(message)!;
    const { id, advice } = group[0]!;
    const subjects = [...new Set(group.flatMap((warning) => warning.subjects ?? []))].sort();
    return { id, message, advice, subjects: subjects.slice(0, MAX_NOTICE_SUBJECTS) };
  });
}
