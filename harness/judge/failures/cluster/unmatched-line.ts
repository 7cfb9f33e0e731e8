/** Finds a log line that would refute a cluster's failure, if a pattern of the definition is wrong. */
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import type { EventLogIndex } from '../log-index.ts';
import { type ClusterContext, type ClusterFinding, formatClusterTime } from './rule.ts';

type LogLine = EventOfKind<'log'>;

/** By the kind of event that each pattern yields. */
const PATTERNS = {
  'steps-down': { name: 'stepsDown', finds: 'step-down' },
  suspects: { name: 'suspect', finds: 'suspicion' },
  trusts: { name: 'trust', finds: 'renewed trust' },
  leads: { name: 'leads', finds: 'announcement' },
} as const;

/** The kind of event whose absence makes up a symptom, and the nodes that should have logged it. */
interface MissingEvent {
  readonly kind: keyof typeof PATTERNS;
  readonly senders: readonly { readonly node: NodeId; readonly after: Ms }[];
}

/** Adds a doubt to a finding if the refuting pattern never took effect, and a node logged some other line. */
export function doubtPattern(
  context: ClusterContext,
  symptom: Symptom,
  finding: ClusterFinding | undefined,
): (ClusterFinding & { readonly note?: string }) | undefined {
  const { index } = context.history;
  const missing = findMissingEvent(context, symptom);
  if (!missing || index.list(missing.kind).length > 0) return finding;
  if (missing.kind === 'trusts' && context.hasGreetings) return finding;
  const line = findUnmatchedLine(index, missing, symptom.at);
  if (!line) return finding;

  const { name, finds } = PATTERNS[missing.kind];
  const doubt = `The \`${name}\` pattern found no ${finds} in this trial, but at ${formatClusterTime(context, line.at)} ${line.node} logged: ${line.text}`;
  const withLine = { ...finding, events: [...(finding?.events ?? []), line] };
  if (!finding?.diagnosis) return { ...withLine, note: doubt };
  const { rule, cause, evidence, fix } = finding.diagnosis;
  return {
    ...withLine,
    diagnosis: {
      rule,
      cause: `${cause} Or the \`${name}\` pattern is wrong.`,
      evidence: `${evidence} ${doubt}`,
      fix: `First check \`${name}\` against the lines of ${line.node}. If it is right: ${fix}`,
    },
  };
}

function findMissingEvent({ history, stores }: ClusterContext, symptom: Symptom): MissingEvent | undefined {
  const { index } = history;
  const { node, peer, since, at } = symptom;
  const faultAt = index.faults.findLast(({ from }) => from <= since + index.sameMoment)?.from ?? -Infinity;
  if (symptom.kind === 'missed-detection') return { kind: 'suspects', senders: [{ node, after: faultAt }] };
  if (symptom.kind === 'no-recovery') {
    const after = Math.max(faultAt, history.findOpinion(node, peer, at)?.at ?? -Infinity);
    return { kind: 'trusts', senders: [{ node, after }] };
  }
  if (symptom.kind !== 'defect') return undefined;
  if (symptom.defect === 'no-leader') {
    // The first leader is elected before any fault.
    const candidates = index.log.nodes.filter((other) => !stores.includes(other));
    return { kind: 'leads', senders: candidates.map((other) => ({ node: other, after: -Infinity })) };
  }
  if (symptom.defect === 'isolated-leader')
    return { kind: 'steps-down', senders: [{ node, after: faultAt }] };
  if (symptom.defect !== 'several-leaders') return undefined;
  const terms = [node, peer].flatMap((leader) => history.findTerm(leader, { from: since, until: at }) ?? []);
  const senders = terms.map((term) => ({ node: term.node, after: Math.max(faultAt, term.from) }));
  return { kind: 'steps-down', senders };
}

/** Prefers the wording that is rarest in the trial, because routine lines repeat. */
function findUnmatchedLine(index: EventLogIndex, { senders }: MissingEvent, until: Ms): LogLine | undefined {
  const matched = findMatchedWordings(index);
  const linesByWording = Map.groupBy(index.list('log'), getWording);
  const countAlike = (line: LogLine): number => linesByWording.get(getWording(line))!.length;
  return senders
    .flatMap(({ node, after }) => index.list('log', node, { after, until }))
    .filter((line) => line.text.trim() !== '' && !matched.has(getWording(line)))
    .sort((a, b) => countAlike(a) - countAlike(b) || a.at - b.at)[0];
}

/**
 * The log does not say which line a pattern has matched. Of the lines that a node logs at the moment of its
 * changes, all count as matched if there are as many changes, and otherwise those that name a change's peer.
 */
function findMatchedWordings(index: EventLogIndex): Set<string> {
  const changes = index.log.events.filter((event): event is EventOfKind<keyof typeof PATTERNS> =>
    Object.hasOwn(PATTERNS, event.kind),
  );
  const matched = changes.flatMap((change) => {
    const { node, at } = change;
    const moment = { after: at - index.sameMoment, until: at + index.sameMoment };
    const lines = index.list('log', node, moment);
    const simultaneous = (['leads', 'steps-down', 'suspects', 'trusts'] as const).flatMap(
      (kind): readonly unknown[] => index.list(kind, node, moment),
    );
    if (lines.length <= simultaneous.length) return lines;
    return lines.filter(({ text }) => 'peer' in change && text.includes(change.peer));
  });
  return new Set(matched.map(getWording));
}

/** Lines have the same wording if they differ only in their numbers. */
function getWording({ text }: LogLine): string {
  return text.replace(/\d+/g, '0');
}
