/** Describes lost acknowledged writes in the same words for `run --system` and `outage`. */
import type { WriteLossCause } from '../../harness/base/loss-causes.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import type { WriteLoss } from '../../harness/base/result/write-loss.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { formatPercent } from '../../harness/base/util/units.ts';
import { createTextBlock, type LabelledValue, type ReportBlock } from '../model.ts';

/** The lost writes of one fault, ready to be shown. */
export interface LossDescription {
  /** Names the trial and the fault. */
  readonly title: string;
  readonly lost: number;
  readonly facts: readonly LabelledValue[];
}

/** A report describes this many losses in full. A judgement call: further ones mostly repeat the cause. */
const MAX_DESCRIBED_LOSSES = 3;

/** Builds one block for each of the largest losses, and a line that lists the others. */
export function buildLossBlocks(descriptions: readonly LossDescription[]): ReportBlock[] {
  const sorted = descriptions.toSorted((a, b) => b.lost - a.lost);
  const blocks = sorted.slice(0, MAX_DESCRIBED_LOSSES).map(
    ({ title, facts }): ReportBlock => ({
      kind: 'details',
      summary: title,
      open: true,
      blocks: [{ kind: 'facts', facts }],
    }),
  );
  const others = sorted
    .slice(MAX_DESCRIBED_LOSSES)
    .map(({ title, lost }) => `${title} (${pluralize(lost, 'write')})`);
  return others.length === 0 ? blocks : [...blocks, createTextBlock(`Smaller losses: ${others.join('; ')}.`)];
}

/** Formats a count with its share, as in `83 of 2400 acknowledged writes (3.46%)`. */
export function formatLostShare(lost: number, acknowledged: number): string {
  return `${lost} of ${pluralize(acknowledged, 'acknowledged write')} (${formatPercent(lost / acknowledged)})`;
}

/**
 * Builds the headline of a measurement that lost writes. It leaves out the write downtime, whose median
 * covers other faults than those that lost the writes.
 * @param where the trial and the fault, such as ` after a crash in trial 2`
 * @param losses the losses that the headline covers
 */
export function formatLossHeadline(
  { lost, acknowledged }: { readonly lost: number; readonly acknowledged: number | undefined },
  where: string,
  losses: readonly WriteLoss[],
): string {
  const count = !acknowledged
    ? pluralize(lost, 'acknowledged write')
    : `${lost} of ${pluralize(acknowledged, 'acknowledged write')}`;
  const wipes = losses.filter(isTotalLoss).length;
  const which = losses.length > 1 ? pluralize(wipes, 'fault') : 'The fault';
  const extent = wipes === 0 ? '' : ` ${which} erased every earlier write.`;
  return `${count} ${lost === 1 ? 'was' : 'were'} lost${where}.${extent}`;
}

/** Whether a fault lost every write that the cluster had stored until then. */
function isTotalLoss({ storedBefore, lostBefore }: WriteLoss): boolean {
  return storedBefore > 0 && lostBefore === storedBefore;
}

/**
 * Builds the labelled values of one loss: its size, when the writes were acknowledged, the cause and the
 * mitigation.
 * @param leader the name of the old leader, if it is known
 * @param unknownHint what would reveal the cause, as a sentence
 */
export function buildLossFacts(
  loss: WriteLoss,
  {
    leader,
    unknownHint,
  }: { readonly leader?: string | undefined; readonly unknownHint?: string | undefined },
): LabelledValue[] {
  const { cause, mitigation } = loss;
  const facts: LabelledValue[] = [
    ['Lost', describeExtent(loss)],
    ['Acknowledged', describePeriod(loss)],
    [
      'Cause',
      cause
        ? describeLossCause(cause, loss, leader)
        : [UNKNOWN_LOSS_CAUSE, unknownHint ?? []].flat().join(' '),
    ],
  ];
  if (mitigation !== undefined) facts.push(['Mitigation', mitigation]);
  return facts;
}

const UNKNOWN_LOSS_CAUSE = 'Unknown: the recording does not show why.';

function describeExtent(loss: WriteLoss): string {
  const { lost, storedBefore, lostBefore } = loss;
  const parts: string[] = [];
  if (isTotalLoss(loss)) parts.push(`all ${pluralize(storedBefore, 'write')} stored before the fault (100%)`);
  else if (lostBefore > 0)
    parts.push(
      `${lostBefore} of the ${storedBefore} writes stored before the fault (${formatPercent(lostBefore / storedBefore)})`,
    );
  if (lost > lostBefore)
    parts.push(
      lostBefore > 0
        ? `${lost - lostBefore} acknowledged after it`
        : `${pluralize(lost, 'write')} acknowledged after the fault, and none of the ${storedBefore} stored before it`,
    );
  return parts.join(', and ');
}

function describePeriod({ lost, from, until }: WriteLoss): string {
  const formatOffset = (time: Ms): string =>
    `${formatMeasuredSeconds(Math.abs(time))} ${time < 0 ? 'before' : 'after'}`;
  return lost === 1
    ? `${formatOffset(from)} the fault`
    : `from ${formatOffset(from)} until ${formatOffset(until)} the fault`;
}

export function describeLossCause(cause: WriteLossCause, loss: WriteLoss, leader?: string): string {
  const who = leader === undefined ? 'The leader' : `The leader ${leader}`;
  switch (cause) {
    case 'split-brain':
      return `Split brain. ${who} kept acknowledging writes while another node took over without them.`;
    case 'restart-without-data':
      return `${who} restarted ${isTotalLoss(loss) ? 'empty' : 'without these writes'} before any other node took over.`;
    case 'replication-lag':
      return `${who} went down, and the node that took over had not received its last writes.`;
  }
}
