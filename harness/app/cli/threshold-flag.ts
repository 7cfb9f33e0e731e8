/** Reads `run --threshold`, in the syntax of `tune --target` or of a scenario's `thresholds`. */
import { FlatlineError } from '../../base/util/errors.ts';
import { createModuleSource } from '../../base/util/source-file.ts';
import type { SharedThresholds } from '../../judge/scoring/checks/checks.ts';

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
