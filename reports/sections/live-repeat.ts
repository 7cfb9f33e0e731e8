/**
 * Tables that compare simulated scenarios with a live run of the same scenarios, with a row for each
 * configuration.
 */

import type { LiveAgreement, LiveRepeatFigures } from '../../harness/base/result/findings.ts';
import type { Result } from '../../harness/base/result.ts';
import type { RateUnit } from '../../harness/base/util/rate.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { groupScenarios } from '../../harness/judge/scoring/summary.ts';
import {
  buildTable,
  defineNumberColumn,
  defineTextColumn,
  type ReportSection,
  type TableBlock,
  type TableCell,
} from '../model.ts';
import {
  formatFalsePositiveBudget,
  formatFalsePositiveRate,
  formatRateConfidenceInterval,
} from '../quantities.ts';
import { findBestConfigurations } from '../ranking.ts';
import {
  formatRepeatDetectionTime,
  formatRepeatLinkTime,
  type LiveRepeatConfiguration,
  type LiveRepeatFinding,
  stripSimulatedPrefix,
} from '../repeated.ts';

export const LIVE_REPEAT_HEADING = 'Live vs simulated';

/** Builds the "Live vs simulated" section, or no section if nothing was repeated live. */
export function buildLiveRepeatSections(result: Result): ReportSection[] {
  const blocks = buildLiveRepeatTables(result);
  return blocks.length === 0 ? [] : [{ heading: LIVE_REPEAT_HEADING, more: true, blocks }];
}

export function buildLiveRepeatTables(result: Result): TableBlock[] {
  return result.findings.flatMap((finding) =>
    finding.kind === 'repeated live' && finding.settings.length > 0
      ? [buildRepeatTable(finding, result)]
      : [],
  );
}

function buildRepeatTable(finding: LiveRepeatFinding, { scenarios }: Result): TableBlock {
  const group = groupScenarios(scenarios).find(({ title }) => title === finding.group);
  const winners = (group ? findBestConfigurations(group) : []).map(({ label }) => label);
  const findName = (label: string): string =>
    group?.configurations.find((configuration) => configuration.label === label)?.name ?? label;
  const { rateUnit = 'hour' } = finding;
  const quantity = finding.budget === undefined ? 'false positives' : `false positives per link-${rateUnit}`;
  return buildTable<LiveRepeatConfiguration>(
    finding.settings,
    [
      defineTextColumn('configuration', ({ candidate }) => findName(candidate)),
      {
        ...defineNumberColumn(`live ${quantity}`, ({ live }) => buildRateCell(live, rateUnit)),
        small: '95% CI',
      },
      {
        ...defineNumberColumn(`simulated ${quantity}`, ({ simulated }) => buildRateCell(simulated, rateUnit)),
        small: '95% CI',
      },
      defineTextColumn('rates', ({ agreement }) =>
        agreement === undefined ? '' : AGREEMENT_CELLS[agreement],
      ),
      defineNumberColumn('live detection p50', ({ live }) => formatRepeatDetectionTime(live)),
      defineNumberColumn('simulated detection p50', ({ simulated }) => formatRepeatDetectionTime(simulated)),
    ],
    {
      ...(finding.group !== undefined && { title: stripSimulatedPrefix(finding.group) }),
      markOf: ({ candidate }) => (winners.includes(candidate) ? 'winner' : undefined),
      settingOf: ({ candidate }) => candidate,
      notes: buildTableNotes(finding),
    },
  );
}

const AGREEMENT_CELLS: Readonly<Record<LiveAgreement, TableCell>> = {
  compatible: { text: 'agree' },
  'too short': { text: 'live run too short' },
  'higher live': { text: 'disagree: higher live', verdict: 'warning' },
  'lower live': { text: 'disagree: lower live', verdict: 'warning' },
  'no interval': { text: 'too little data' },
};

function buildRateCell({ perHour, falsePositives }: LiveRepeatFigures, rateUnit: RateUnit): TableCell {
  if (!perHour) return { text: falsePositives.toLocaleString('en') };
  return {
    text: formatFalsePositiveRate(perHour, rateUnit),
    small: perHour.value === 0 ? 'none seen' : formatRateConfidenceInterval(perHour, rateUnit) || 'no CI',
    tooltip: pluralize(falsePositives, 'false positive'),
  };
}

function buildTableNotes(finding: LiveRepeatFinding): string[] {
  const { trials, budget, rateUnit = 'hour', scenarios, settings: configurations } = finding;
  const describeSample = (side: 'live' | 'simulated'): string => {
    const runs = `${pluralize(trials[side], 'trial')} of ${pluralize(scenarios, 'scenario')}`;
    const { crashes } = configurations[0]![side];
    if (crashes === undefined) return runs;
    return `${runs}, ${formatRepeatLinkTime(finding, side)}, ${pluralize(crashes, 'crash', 'crashes')}`;
  };
  const samples = `Live: ${describeSample('live')}. Simulated: ${describeSample('simulated')}.`;
  if (budget === undefined) return [samples];
  const isTooShort = configurations.some(({ agreement }) => agreement === 'too short');
  return [
    samples,
    'Rates agree if their 95% CIs overlap. “<” marks the 95% upper bound of a rate with no false positives.',
    ...(isTooShort
      ? [
          `“Live run too short” means that the live rate may still exceed the budget of ${formatFalsePositiveBudget(budget, rateUnit)}.`,
        ]
      : []),
  ];
}
