/** Suggests the simulation that would settle an open choice, or says why none would. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatDuration } from '../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import { roundUpDuration } from '../../harness/base/util/units.ts';
import { RECORDING_REPEATED_WARNING } from '../../harness/judge/scoring/checks/recording-coverage.ts';
import {
  type LongerSimulation,
  planLongerSimulation,
} from '../../harness/judge/scoring/length/longer-simulation.ts';
import { resolveFalsePositiveBudget } from '../../harness/judge/scoring/totals/budget.ts';
import { formatRateWithConfidenceInterval } from '../wording/quantities.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { findUnprovenOutcome } from './fit-notes.ts';
import { formatSimulationTimeHint, suggestAutomaticLength } from './longer-run.ts';
import { buildLongerRunCommand } from './next-run.ts';
import type { FindingGroup, ResultWithFindings } from './statement.ts';

export interface LongerRunAdvice {
  /** If there is a command, the text ends with a sentence that introduces it. */
  readonly text: string;
  readonly command?: string;
}

/** Plans the simulation that would choose between the configurations with these labels. */
export function planSimulationOfLabels(
  group: FindingGroup,
  labels: readonly string[],
  minimum: Ms,
): LongerSimulation {
  const open = group.configurations.filter(({ label }) => labels.includes(label));
  return planLongerSimulation(open, resolveFalsePositiveBudget(group), minimum);
}

/** @param labels the configurations to run again */
export function adviseLongerSimulation(
  plan: LongerSimulation,
  scenarios: readonly ScenarioResult[],
  labels: readonly string[],
  result: ResultWithFindings,
): LongerRunAdvice {
  const ofFit = findUnprovenOutcome(scenarios)?.command;
  if (ofFit !== undefined) return { text: 'Run longer to decide:', command: ofFit };
  if (scenarios.some(({ fit }) => fit?.splitsRecording))
    return { text: 'Only the second half of the recording ranks them, so record for longer to decide.' };
  // Do not advise more links for a budget per cluster, because they would only lower each link's share.
  if (plan.kind === 'budget too low' && scenarios.some(({ clusterLinks }) => clusterLinks))
    return {
      text: 'No count can prove so low a rate per link, and no calculation does here. Raise the budget.',
    };
  if (plan.kind !== 'decisive') return { text: explainWhyNoRunDecides(plan) };
  if (scenarios.some(({ warnings }) => warnings.some(({ id }) => id === RECORDING_REPEATED_WARNING)))
    return { text: 'The run has used up its recording, so record for longer to decide.' };
  const { observe } = plan;
  const time = formatSimulationTimeHint('simulate', observe, scenarios, result);
  // Suggest a command only together with a time estimate, because the run may take hours.
  const command = time === '' ? undefined : buildLongerRunCommand(scenarios, labels, observe);
  if (command === undefined)
    return { text: `${formatDuration(roundUpDuration(observe))} of simulation would decide it.` };
  if (scenarios.some(({ cluster }) => cluster === 'live'))
    return {
      text: `Live, --observe ${formatDuration(roundUpDuration(observe))} would decide it. A simulation lacks this host’s jitter, but is quick${time}:`,
      command,
    };
  return { text: `Run longer to decide${time}${suggestAutomaticLength(scenarios)}:`, command };
}

/** Returns an empty string if there is nothing left to decide. */
export function explainWhyNoRunDecides(plan: Exclude<LongerSimulation, { kind: 'decisive' }>): string {
  switch (plan.kind) {
    case 'settled':
      return '';
    case 'budget too low':
      return 'No run of a practical length can count so low a rate. Raise the budget, monitor more links, or state it `per cluster` to have a constant timeout calculated.';
    case 'checks too close':
      return `No run of up to ${formatDuration(roundUpDuration(plan.longest))} will decide the checks, because the measured values are too close to their limits.`;
    case 'too close to the budget': {
      const { rateUnit } = plan.configurations[0]!;
      const rates = plan.configurations.map(
        ({ name, perHour }) => `${formatRateWithConfidenceInterval(perHour, rateUnit)} for ${name}`,
      );
      return `No run of a practical length will decide, because the false positives per ${formatRateUnitName(rateUnit)} are too close to the budget: ${formatAbbreviatedList(rates)}.`;
    }
  }
}
