/** Runs `flatline detectors check --like` for one detector, and describes the result. */
import type { Ms } from '../../base/model/cluster.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import { formatList, pluralize } from '../../base/util/text.ts';
import { formatWrittenParams } from '../../candidates/loading/label.ts';
import type { CheckedDetector, RuleVerdict } from '../../judge/contract/checked-detector.ts';
import { formatExactMs } from '../../judge/contract/clause.ts';
import { formatHeartbeatInput } from '../../judge/contract/format-input.ts';
import {
  compareWithOriginal,
  type DeadlineDifference,
  type LikenessOptions,
  type LikenessResult,
  type PortAndOriginal,
} from '../../judge/contract/like.ts';
import { formatRuleVerdict } from './detector-verdicts.ts';

/** The `like` key of the JSON output. */
export type LikenessReport = LikenessResult & {
  readonly original: string;
  readonly params: PortAndOriginal<Record<string, string>>;
  readonly interval: Ms;
  readonly tolerance: Ms;
};

const DIFFERENCE_HEADINGS: Readonly<Record<DeadlineDifference['kind'], string>> = {
  'first-heartbeat': 'after the first heartbeat',
  steady: 'with steady heartbeats',
  'uneven-gaps': 'with early or late heartbeats',
  'lost-heartbeats': 'with lost heartbeats',
  outage: 'after an outage (the last gap ended a suspicion)',
};

export function checkLikeness(
  sides: PortAndOriginal<CheckedDetector>,
  options: LikenessOptions,
): { clauses: RuleVerdict[]; like: LikenessReport; text: string } {
  const labels = { port: sides.port.candidate.label, original: sides.original.candidate.label };
  const like: LikenessReport = {
    ...compareWithOriginal(sides, options),
    original: labels.original,
    params: { port: sides.port.describeParams(), original: sides.original.describeParams() },
    interval: options.interval,
    tolerance: options.tolerance,
  };
  const names = labels.port === labels.original ? { port: 'port', original: 'original' } : labels;
  const headline = formatLikenessHeadline(like, labels.port);
  const lines = [
    `${like.verdict === 'alike' ? '✓' : '✗'} ${headline}`,
    ...formatParamsOfBothSides(like, names),
    ...formatLikenessDetails(like, names),
  ];
  return { clauses: toRuleVerdicts(like, headline), like, text: escapeForTerminal(lines.join('\n')) };
}

/** Restates the result as rules, for programs that read only `clauses` in the JSON output. */
function toRuleVerdicts(like: LikenessReport, headline: string): RuleVerdict[] {
  const sentence = `returns the same deadlines as ${like.original}`;
  if (like.verdict === 'failed') return [like.rule, { sentence, notJudged: headline }];
  return [like.verdict === 'alike' ? { sentence } : { sentence, broken: { what: headline } }];
}

function formatLikenessHeadline(like: LikenessReport, port: string): string {
  const tolerance = formatExactMs(like.tolerance);
  switch (like.verdict) {
    case 'alike':
      return `${port}: no deadline differs from that of ${like.original} by more than ${tolerance}`;
    case 'different':
      return `${port}: deadlines differ from those of ${like.original} by more than ${tolerance}`;
    case 'failed':
      return `${port}: not compared with ${like.original}, because ${like.detector} breaks a rule`;
    case 'nothing-compared':
      return `${port}: not compared with ${like.original}, because neither returns a finite deadline in the future`;
  }
}

function formatParamsOfBothSides({ params }: LikenessReport, names: PortAndOriginal<string>): string[] {
  const list = (values: Record<string, string>): string => formatWrittenParams(values).join(' ') || 'none';
  const unequal = Object.keys(params.port).filter(
    (name) => Object.hasOwn(params.original, name) && params.port[name] !== params.original[name],
  );
  return [
    '  parameters',
    ...formatBothSides(names, { port: list(params.port), original: list(params.original) }),
    ...(unequal.length > 0 ? [`      unequal: ${unequal.join(', ')}`] : []),
  ];
}

function formatLikenessDetails(like: LikenessReport, names: PortAndOriginal<string>): string[] {
  switch (like.verdict) {
    case 'alike':
      return [
        `  compared: ${pluralize(like.heartbeats, 'heartbeat')} in ${pluralize(like.inputs, 'input')} (${like.inputKinds.join(', ')}), at an interval of ${formatExactMs(like.interval)}`,
        `  largest difference: ${formatExactMs(like.largestDifference)}`,
        ...(like.notCompared.length > 0 ? [`  not compared: ${formatList(like.notCompared)}`] : []),
      ];
    case 'different':
      return like.differences.flatMap(({ kind, heartbeats, timeouts }) => [
        `  ✗ ${DIFFERENCE_HEADINGS[kind]}`,
        `      input: ${formatHeartbeatInput(heartbeats)}`,
        ...formatBothSides(names, {
          port: describeTimeout(timeouts.port),
          original: describeTimeout(timeouts.original),
        }),
      ]);
    case 'failed':
      return formatRuleVerdict(like.rule);
    case 'nothing-compared':
      return [
        '  fix: Choose parameters with which the detectors trust a live peer and suspect a silent one.',
      ];
  }
}

function formatBothSides(names: PortAndOriginal<string>, values: PortAndOriginal<string>): string[] {
  const width = Math.max(names.port.length, names.original.length);
  return [
    `      ${names.port.padEnd(width)}  ${values.port}`,
    `      ${names.original.padEnd(width)}  ${values.original}`,
  ];
}

function describeTimeout(timeout: Ms): string {
  if (timeout === 0) return 'suspects at once';
  return Number.isFinite(timeout)
    ? `suspects ${formatExactMs(timeout)} after the last heartbeat`
    : 'never suspects';
}
