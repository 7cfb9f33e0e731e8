/** Reads the evidence for the judge from a recorded trial. */
import { type Link, linkName, type Ms } from '../../../base/model/cluster.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import type { LostHeartbeats, ReceivedHeartbeats, RecordedTrial } from '../../../trace/trace.ts';
import type { TracedFault, TracedLink, TracedMessage, TrialEvidence } from '../evidence.ts';

interface LinkRows {
  readonly link: Link;
  readonly heard?: ReceivedHeartbeats;
  readonly lost: LostHeartbeats;
}

export function readTrialEvidence(trial: RecordedTrial): TrialEvidence {
  const { pattern } = trial.plan;
  const lags = [...trial.harnessLags, ...trial.nodes.flatMap((node) => node.lags)];
  return {
    isLive: trial.cluster === 'live',
    sender: !pattern || pattern.name === 'push' ? 'periodic' : 'protocol',
    showsCopies: !pattern,
    nodes: trial.nodes.map(({ id }) => id),
    links: readLinks(trial),
    faults: readFaults(trial),
    longestLag: findMax([0, ...lags.map(({ late }) => late)]),
    clockError: 0,
  };
}

/** Takes only the name, the target and the times of each fault, and nothing of what it does. */
function readFaults({ plan, faultRecords }: RecordedTrial): TracedFault[] {
  return faultRecords
    .map(({ faultEvent, began, ended }) => {
      const { fault, from, until, effect } = plan.faultEvents[faultEvent]!;
      return {
        name: fault,
        links: 'links' in effect ? effect.links : [],
        node: 'node' in effect ? effect.node : undefined,
        from,
        until,
        startedBy: began[1],
        endedBy: ended[1],
      };
    })
    .sort((a, b) => a.from - b.from);
}

function readLinks({ plan, observations, unheard, messages = [] }: RecordedTrial): TracedLink[] {
  const rows: readonly LinkRows[] = plan.pattern
    ? messages
    : [...observations, ...unheard.map((lost) => ({ link: lost.link, lost }))];
  const rowsByLink = Map.groupBy(rows, ({ link }) => linkName(link));
  return plan.links.map((link) => ({ link, messages: mergeRows(rowsByLink.get(linkName(link)) ?? []) }));
}

function mergeRows(rows: readonly LinkRows[]): TracedMessage[] {
  const messages = new Map<string, { seq: number; sentAt: Ms; arrivals: Ms[] }>();
  const add = (seq: number, sentAt: Ms, arrivals: readonly Ms[]): void => {
    const key = `${seq} ${sentAt}`;
    const earlier = messages.get(key)?.arrivals ?? [];
    messages.set(key, { seq, sentAt, arrivals: [...earlier, ...arrivals].sort((a, b) => a - b) });
  };
  for (const { heard, lost } of rows) {
    heard?.at.forEach((at, i) => add(heard.seq[i]!, heard.sentAt[i]!, [at]));
    lost.seq.forEach((seq, i) => add(seq, lost.sentAt[i]!, []));
  }
  return [...messages.values()].sort((a, b) => a.sentAt - b.sentAt || a.seq - b.seq);
}
