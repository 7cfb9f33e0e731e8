/** Why a trial could not judge a rule or an expectation. */
import { getReasonText, type NotJudgedReason, selectMainReason } from '../../../base/result/not-judged.ts';

/**
 * The reasons that results store only in words, unlike a `NotJudgedReason`, which has a code and a remedy.
 * Reports prefer the earlier ones.
 */
const UNCODED_REASON_TEXTS = {
  'awaits-login':
    'no heartbeat was seen, and the first message of the client got no answer, so it may be waiting for a login. Export `answer`, or `watchers = []` if it has no heartbeat',

  // Leaders and leases.
  'no-step-down-pattern': 'the definition has no `stepsDown` pattern',
  'doubtful-overlap': 'a stall of this machine could explain the overlap of two owners',
  'owner-in-grace': 'the trial ended before a former owner had to know that its lease was gone',
  'unfinished-trial': 'the trial ended early',
  'no-term': 'no log line had a `term`',
  'early-minority-election':
    'a node was elected without a majority, but less than the limit after it had one',
  'no-lasting-minority': 'no node lacked a majority for as long as the limit',
  'no-successor': 'no other node took over from the leader that lacked a majority',
  'no-isolated-leader': 'no leader lacked a majority for as long as the limit',
  'no-owner-at-cut': 'nobody owned the lease when the cuts began',
  'no-settled-views':
    'no two connected nodes had named a leader for as long as the limit when the trial ended',
  'no-announcement': 'no log line matched a `leads` pattern',
  'no-calm-store': 'no candidate had the store free of faults',
  'no-calm-majority': 'no majority was free of faults',
  'no-calm-cluster': 'the cluster was never free of faults',

  // Searches.
  'no-dead-peer': 'no observer faced a dead peer for as long as the bound',
  'no-live-peer': 'the faults left no peer alive',
  'excused-by-call': 'a call of the client excuses the lack of a connection',

  // The expectations that a scenario states.
  'unmatched-log':
    'no log line matched `log`: correct its patterns, say with `judges` who monitors whom, or remove `log` if nobody does',
  unmonitored: 'no node monitored the node that the fault struck',
  'no-opinions': 'no node has an opinion of these nodes: they are stores, or no line matched `log`',
  'no-logged-trust': 'no log line matched a `trust` pattern, so the nodes may never have heard each other',
  'unfinished-phase': 'every trial ended before this phase was over',

  // A rule with only this reason is not listed among the unchecked ones.
  'not-recorded': 'the trace has nothing that the rule reads',
} satisfies Record<string, string>;

type UncodedReason = keyof typeof UNCODED_REASON_TEXTS;

export type OutcomeReason = NotJudgedReason | UncodedReason;

const UNCODED_REASONS = Object.keys(UNCODED_REASON_TEXTS) as UncodedReason[];

export function isCodedReason(reason: OutcomeReason): reason is NotJudgedReason {
  return !(reason in UNCODED_REASON_TEXTS);
}

/** Whether one trial with this reason makes a rule inconclusive, even if the rule held in all others. */
export function mayHideViolation(reason: OutcomeReason): boolean {
  return reason === 'doubtful-overlap' || reason === 'awaits-login';
}

export function describeOutcomeReason(reason: OutcomeReason): string {
  return isCodedReason(reason) ? getReasonText(reason).why : UNCODED_REASON_TEXTS[reason];
}

/** Returns the reason that says most, or undefined if there is none. */
export function selectOutcomeReason(reasons: readonly OutcomeReason[]): OutcomeReason | undefined {
  const coded = selectMainReason(reasons.filter(isCodedReason));
  return coded ?? UNCODED_REASONS.find((reason) => reasons.includes(reason));
}
