/** Builds the sequence diagram of a trial from its event log. */
import type { EventLog, RecordingGap } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { DEFECT_TEXTS, type Defect } from '../../../base/result/defects.ts';
import type { RowEmphasis, SequenceTimeline, TimelineRow } from '../../../base/result/failure.ts';
import { formatTruncatedList } from '../../../base/util/text.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { formatLength, nameNodeFirst } from '../../scoring/programs/trial-wording.ts';
import type { SourceLocator } from '../locate.ts';
import type { EventLogIndex } from '../log-index.ts';
import { ClusterRows, type ShownCluster } from './cluster-rows.ts';
import { collapseRepeats, cutCollapsedRows, describeCollapsed, limitRows, markSilences } from './collapse.ts';
import { type EventDraft, isEvidence, type RowDraft, type TimelineFocus } from './draft.ts';
import { chooseEmphases } from './emphasis.ts';
import { listFaultNodes } from './fault-text.ts';
import { RowBuilder } from './rows.ts';

/** More columns would not fit a terminal or a phone. */
const MAX_COLUMNS = 3;
/** A cluster's rows are short, and two owners, their store and a witness need this many. */
const MAX_CLUSTER_COLUMNS = 4;
/** A time without rows is labelled from this many heartbeat intervals on. */
const MIN_SILENCE_INTERVALS = 1.5;

const LEASE_DEFECT_TEXTS: Readonly<Record<Defect, string>> = {
  ...DEFECT_TEXTS,
  'no-leader': 'no owner',
  'several-leaders': 'several owners',
};

/** @param focus undefined for a trial that did not fail */
export function buildSequenceTimeline(
  index: EventLogIndex,
  locator: SourceLocator,
  interval: Ms,
  focus: TimelineFocus | undefined,
  cluster?: ShownCluster,
): SequenceTimeline {
  const { mode, nodes, gaps } = index.log;
  const columns = cluster ? chooseClusterColumns(index, focus, cluster) : chooseColumns(index, focus);
  const all = new RowBuilder(
    index,
    locator,
    columns,
    focus?.evidence ?? new Set(),
    cluster && new ClusterRows(cluster),
  ).build();
  const collapsed = collapseRepeats(
    focus ? withFailureRow(withMarks(all, focus, columns), focus, cluster) : all,
  );
  const limited = limitRows(collapsed, focus?.symptom.at ?? Infinity, cluster !== undefined);
  // One row of a cluster stands for a long period of traffic, so a time without rows is no silence.
  const drafts = cluster
    ? cutCollapsedRows(limited)
    : markSilences(limited, MIN_SILENCE_INTERVALS * interval);
  const emphases = focus
    ? chooseEmphases(drafts, focus.symptom.at, cluster !== undefined)
    : drafts.map((): RowEmphasis => 'context');
  const positions = new Map(drafts.map((draft, i) => [draft, i]));
  const others = nodes.filter((node) => !columns.includes(node));
  return {
    mode,
    columns,
    rows: drafts.map((draft, i) => finishRow(draft, emphases[i]!, positions, index.log)),
    notes: [
      ...gaps.filter((gap) => !('node' in gap) || columns.includes(gap.node)).map(describeGap),
      ...(cluster?.stores ?? [])
        .filter((store) => columns.includes(store))
        .map((store) => `${store} is ${cluster!.stores.length > 1 ? 'a' : 'the'} store.`),
      ...(others.length > 0 ? [`Not shown: ${formatTruncatedList(others)}.`] : []),
    ],
  };
}

/** The nodes of the symptom come first, then those of the evidence, then those that a fault hit last. */
function chooseColumns(index: EventLogIndex, focus: TimelineFocus | undefined): NodeId[] {
  const { nodes } = index.log;
  const { symptom, evidence = [] } = focus ?? {};
  const ofEvidence = [...evidence].flatMap((event) => {
    const trigger = 'trigger' in event ? event.trigger : undefined;
    const source =
      trigger?.kind === 'input' &&
      index
        .list('open')
        .find(
          (open) => 'node' in event && open.node === event.node && open.connection === trigger.connection,
        );
    return [...('node' in event ? [event.node] : []), ...(source ? [source.peer] : [])];
  });
  const struck = index.faults
    .filter(({ from }) => from <= (symptom?.at ?? Infinity))
    .map(({ effect }) => listFaultNodes(effect))
    .filter(({ length }) => length <= 2)
    .reverse();
  const wanted = symptom
    ? [symptom.node, symptom.peer, ...ofEvidence, ...struck.flat()]
    : ['server', ...struck.flat(), ...nodes];
  const chosen = [...new Set(wanted)].filter((node) => nodes.includes(node)).slice(0, MAX_COLUMNS);
  // The server stands between its clients, so that no arrow crosses a column.
  const ordered = nodes.filter((node) => chosen.includes(node) && node !== 'server');
  return chosen.includes('server') ? ordered.toSpliced(1, 0, 'server') : ordered;
}

/** A small cluster is shown whole. Of a large one, the nodes of the failure and a store come first. */
function chooseClusterColumns(
  index: EventLogIndex,
  focus: TimelineFocus | undefined,
  { stores }: ShownCluster,
): NodeId[] {
  const { nodes } = index.log;
  const ofSymptom = focus ? [focus.symptom.node, focus.symptom.peer] : [];
  const ofEvidence = [...(focus?.evidence ?? [])].flatMap((event) => ('node' in event ? event.node : []));
  const wanted = [
    ...ofSymptom,
    ...stores.slice(0, 1),
    ...ofEvidence,
    ...(focus?.nodes ?? []),
    ...chooseColumns(index, focus),
    ...(nodes.length <= MAX_CLUSTER_COLUMNS ? nodes : []),
  ];
  const chosen = [...new Set(wanted)].slice(0, MAX_CLUSTER_COLUMNS);
  const ordered = nodes.filter((node) => chosen.includes(node) && node !== stores[0]);
  // The store stands between its first two clients, so that few arrows cross a column.
  return ordered.toSpliced(1, 0, ...stores.slice(0, 1));
}

function withMarks(
  rows: readonly RowDraft[],
  { marks = [] }: TimelineFocus,
  columns: readonly NodeId[],
): readonly RowDraft[] {
  if (marks.length === 0) return rows;
  const marked = marks
    .filter(({ node }) => columns.includes(node))
    .map((mark): EventDraft => ({ ...mark, kind: 'event', category: 'message', isEvidence: true }));
  return [...rows, ...marked].sort((a, b) => a.at - b.at);
}

/** A failure that consists of something not happening has no event of its own. */
function withFailureRow(
  rows: readonly RowDraft[],
  { symptom, reportsConnections }: TimelineFocus,
  cluster: ShownCluster | undefined,
): readonly RowDraft[] {
  const defectTexts = cluster?.stores.length ? LEASE_DEFECT_TEXTS : DEFECT_TEXTS;
  const { kind, node, peer, at } = symptom;
  const texts = {
    'missed-detection': reportsConnections
      ? `FAILS: has not given ${peer} up`
      : `FAILS: still trusts ${peer}`,
    'no-recovery': reportsConnections ? 'FAILS: has no connection' : `FAILS: still suspects ${peer}`,
    'false-positive': `FAILS: suspects ${peer}`,
    error: 'FAILS: the trial ends with an error',
    defect: symptom.kind === 'defect' ? `FAILS: ${defectTexts[symptom.defect]}` : '',
  };
  const hasOwnRow =
    (kind === 'false-positive' || kind === 'error') &&
    rows.some((row) => isEvidence(row) && row.kind === 'event' && ['down', 'error'].includes(row.category));
  if (hasOwnRow) return rows;
  const row: EventDraft = { kind: 'event', at, node, category: 'error', text: texts[kind], isEvidence: true };
  return rows.toSpliced(rows.findLastIndex((other) => other.at <= at) + 1, 0, row);
}

function finishRow(
  draft: RowDraft,
  emphasis: RowEmphasis,
  positions: ReadonlyMap<RowDraft, number>,
  { warmup, gaps }: EventLog,
): TimelineRow {
  const hasMessages = !gaps.some(({ kind }) => kind === 'summary');
  const toShownTime = (time: Ms): Ms => roundToMicroseconds(time - warmup);
  const common = { at: toShownTime(draft.at), emphasis };
  switch (draft.kind) {
    case 'event': {
      const { node, category, text, arrow } = draft;
      if (!arrow) return { ...common, kind: 'event', node, category, text };
      const arrival =
        typeof arrow.arrival === 'string' ? arrow.arrival : (positions.get(arrow.arrival) ?? 'not-shown');
      return { ...common, kind: 'event', node, category, text, arrow: { peer: arrow.peer, arrival } };
    }
    case 'fault': {
      const endRow = typeof draft.end === 'object' ? positions.get(draft.end) : draft.end;
      return {
        ...common,
        kind: 'fault',
        nodes: draft.nodes,
        effect: draft.effect,
        text: draft.text,
        ...(endRow !== undefined && { endRow }),
      };
    }
    case 'collapsed':
      return {
        ...common,
        kind: 'collapsed',
        until: toShownTime(draft.until),
        text: describeCollapsed(draft),
      };
    case 'silence':
      return {
        ...common,
        kind: 'silence',
        until: toShownTime(draft.until),
        text: `${hasMessages ? 'no traffic' : 'no recorded event'} for ${formatLength(draft.until - draft.at)}`,
      };
  }
}

function describeGap(gap: RecordingGap): string {
  switch (gap.kind) {
    case 'command':
      return `${nameNodeFirst(gap.node)} is a command, so its timers and source lines are missing.`;
    case 'timers':
      return `The timers of ${gap.node} are missing, because this version of Node.js hides them.`;
    case 'traffic':
      return 'The packets between the nodes are missing. Counting them needs `tc`, and at most 9 nodes.';
    case 'changes':
      return 'The traffic and some events are missing, because the nodes changed too often.';
    case 'summary':
      return 'Messages, timers and log lines are missing, because the whole event log of this trial is not available.';
  }
}
