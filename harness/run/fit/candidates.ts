/** Converts between the candidates of a run and the subjects and results of a search. */

import * as z from 'zod';
import type { FittedSetting, NotFittedReason } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { MeasuredMarginCurve } from '../../base/result/curves.ts';
import { rejectInvalidGrid } from '../../candidates/loading/grid-problems.ts';
import { isExternalProgram, withoutOwnTrials } from '../../candidates/loading/kinds.ts';
import {
  formatConfigurationLabel,
  formatWrittenParams,
  toWrittenParams,
} from '../../candidates/loading/label.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { formatDetectorReference } from '../../candidates/loading/reference.ts';
import { listFreeAxes, type SearchSubject } from '../../judge/scoring/margins/ranges.ts';
import type { DetectorFit } from '../../judge/tuning/search/fit-detector.ts';

export interface FittedCandidate {
  readonly candidate: Candidate;
  readonly setting: FittedSetting;
  /** The candidate as it was written, if it runs beside the fitted one. */
  readonly defaults?: Candidate;
  /** For an observer: its curve in each scenario of the group. */
  readonly curves?: ReadonlyMap<PlannedScenario, MeasuredMarginCurve | undefined>;
}

export function toSearchSubject({ detector, file, params, writtenParams = {} }: Candidate): SearchSubject {
  return { detector, ...(file !== undefined && { file }), params, pinned: Object.keys(writtenParams) };
}

export async function findReasonNotToFit(
  candidate: Candidate,
  interval: Ms,
): Promise<NotFittedReason | undefined> {
  if (candidate.modelledSystem !== undefined) return 'model of a system';
  const definition = await loadDetector(withoutOwnTrials(candidate));
  rejectInvalidGrid(definition, candidate, interval);
  const hasGrid = Object.keys(definition.grid({ interval })).length > 0;
  if (!hasGrid && !definition.family) return 'no grid';
  return listFreeAxes(definition, toSearchSubject(candidate), interval).length === 0
    ? 'all parameters set'
    : undefined;
}

/** The parameters are parsed from their text, so that the pasted argument gives the same detector. */
export async function withChangedParams(
  written: Candidate,
  changes: DetectorFit['changes'],
): Promise<Candidate> {
  const { shape } = (await loadDetector(withoutOwnTrials(written))).params;
  const parsed = Object.entries(changes).map(([name, text]) => [name, z.parse(shape[name]!, text)]);
  return {
    ...written,
    label: formatConfigurationLabel(written.label, toWrittenParams(changes)),
    writtenLabel: written.label,
    writtenParams: { ...written.writtenParams, ...toWrittenParams(changes) },
    params: { ...written.params, ...Object.fromEntries(parsed) },
  };
}

export async function applyFit(
  written: Candidate,
  { changes, outcome, heldOut }: DetectorFit,
): Promise<FittedCandidate> {
  const isReference = outcome.kind === 'not fitted' && outcome.reason === 'reference';
  // Add `defaults` to a reference, because the fitted setting is also shown under the detector's bare name.
  const writtenLabel =
    isReference && written.label === written.detector ? `${written.label} defaults` : written.label;
  const label = formatConfigurationLabel(writtenLabel, toWrittenParams(changes));
  const argument = formatFittedArgument(written, changes);
  const setting = { label, writtenLabel, argument, outcome, ...(heldOut.length > 0 && { heldOut }) };
  if (outcome.kind === 'not fitted') return { candidate: { ...written, label }, setting };
  const candidate = await withChangedParams(written, changes);
  // A built-in detector's defaults are nobody's setting, and a further replay of a program is dear.
  if (written.file === undefined || isExternalProgram(written.file)) return { candidate, setting };
  const defaults = { ...written, label: `${written.label} defaults` };
  return { candidate, setting: { ...setting, defaultsLabel: defaults.label }, defaults };
}

/** Formats a setting as an argument of `-d`. */
export function formatFittedArgument(written: Candidate, changes: DetectorFit['changes']): string {
  const params = formatWrittenParams({ ...written.writtenParams, ...toWrittenParams(changes) });
  return [formatDetectorReference(written), params.join(',')].filter(Boolean).join(':');
}

export function listRowsOfFit({ candidate, defaults }: FittedCandidate): Candidate[] {
  return defaults ? [candidate, defaults] : [candidate];
}

export function omitDuplicates<Labelled extends { readonly label: string }>(
  all: readonly Labelled[],
): Labelled[] {
  return all.filter(({ label }, i) => all.findIndex((other) => other.label === label) === i);
}
