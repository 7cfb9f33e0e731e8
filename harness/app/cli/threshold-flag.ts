/** Reads `run --threshold`, in the syntax of `tune --target` or of a scenario's `thresholds`. */
import { FlatlineError } from '../../base/util/errors.ts';
import { createModuleSource } from '../../base/util/source-file.ts';
import { appliesToScenario } from '../../judge/scoring/checks/applicability.ts';
import type { SharedThresholds } from '../../judge/scoring/checks/checks.ts';
import { doesThresholdApplyToRow, explainInapplicableSubject } from '../../judge/scoring/checks/checks.ts';
import {
  extractDetectorTag,
  extractMetricId,
  isThresholdOfFlag,
} from '../../judge/scoring/checks/thresholds.ts';
import type { SelectedRunPlan } from '../config/select.ts';

/** A metric with optional tags, an optional colon, and a limit. Both parts may be quoted, as in YAML. */
const THRESHOLD = /^\s*(["']?)(?<key>[\w-]+\s*(?:\{[^{}]*\})?)\1\s*:?\s*(["']?)(?<limit>.*?)\3\s*$/s;

export function parseThresholdFlag(text: string): SharedThresholds {
  const { key, limit } = THRESHOLD.exec(text)?.groups ?? {};
  const where = 'flag --threshold';
  if (!key || !limit)
    throw new FlatlineError('invalid-value', `expected a metric and its limit, not "${text}"`, {
      where,
      fix: 'quote the whole check, as in --threshold "detection_time p(99) < 6s"',
    });
  const thresholds = { [key.trim()]: limit };
  const source = { ...createModuleSource(where, thresholds, 'invalid-value'), written: () => [] };
  return { thresholds, source, at: ['threshold'] };
}

/** Throws if a value of the flag limits nothing in this run, which could then pass without that check. */
export function rejectUnusedThresholds(
  texts: readonly string[],
  { scenarios, traces }: SelectedRunPlan,
): void {
  const uses = [
    ...scenarios.flatMap((planned) =>
      planned.checks.thresholds.map((limit) => ({
        limit,
        applies: appliesToScenario(limit, planned),
        whyUnmeasured: explainInapplicableSubject(limit, {
          candidate: planned.candidates[0]!,
          cluster: planned.cluster,
        }),
      })),
    ),
    ...traces.flatMap(({ thresholds, candidates }) =>
      thresholds.map((limit) => ({
        limit,
        applies: candidates.some((candidate) => doesThresholdApplyToRow(limit, candidate)),
        whyUnmeasured: undefined,
      })),
    ),
  ];
  for (const text of texts) {
    const metric = extractMetricId(text);
    const detector = extractDetectorTag(text);
    const own = uses.filter(({ limit }) => isThresholdOfFlag(limit, text));
    if (own.some(({ applies }) => applies)) continue;
    throw new FlatlineError('conflicting-options', `"${text}" applies to nothing in this run`, {
      where: 'flag --threshold',
      fix:
        own[0]?.whyUnmeasured ??
        `add a scenario or a subject that measures ${metric}${detector === undefined ? '' : ` for ${detector}`}, or remove the threshold`,
    });
  }
}
