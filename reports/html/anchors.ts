/** Builds readable, unique URL fragments for the scenarios and configurations in the HTML report. */
import type { Failure } from '../../harness/base/result/failure.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';

/** Returns the HTML anchor of a scenario, or of a configuration within it if a label is given. */
export type AnchorLookup = (scenario: Pick<ScenarioResult, 'id'>, label?: string) => string;

export function getAnchorLookup(scenarios: readonly ScenarioResult[]): AnchorLookup {
  const anchorOf = lookupCache.getOrInsertComputed(scenarios, () => buildAnchorLookup(scenarios));
  return anchorOf;
}

/** Returns the HTML anchor of one of a run's failures. */
export function getFailureAnchor({ failures = [] }: Pick<Result, 'failures'>, failure: Failure): string {
  return `failure-${failures.indexOf(failure) + 1}:`;
}

/** Caches the anchor lookup of each run, because every part of a report asks for the same anchors. */
const lookupCache = new WeakMap<readonly ScenarioResult[], AnchorLookup>();

/**
 * The anchor that the HTML report uses for the current configuration, so no scenario may take it. The
 * report's other anchors need no reservation: they end in a colon, which `toSlug` removes from names.
 */
const RESERVED_ANCHOR = 'today';

function buildAnchorLookup(scenarios: readonly ScenarioResult[]): AnchorLookup {
  const paths = scenarios.flatMap(({ id, rows }) => [id, ...rows.map(({ label }) => joinPath(id, label))]);
  const anchors = new Map<string, string>();
  const taken = new Set([RESERVED_ANCHOR]);
  // Names that are already valid anchors go first, so that another name cannot take their anchor.
  const isAnchor = (path: string): boolean => toSlug(path) === path;
  for (const path of [...paths.filter(isAnchor), ...paths]) {
    if (anchors.has(path)) continue;
    const wanted = toSlug(path);
    let anchor = wanted;
    for (let i = 2; taken.has(anchor); i++) anchor = `${wanted}~${i}`;
    taken.add(anchor);
    anchors.set(path, anchor);
  }
  return ({ id }, label) => {
    const anchor = label === undefined ? undefined : anchors.get(joinPath(id, label));
    return anchor ?? anchors.get(id) ?? toSlug(id);
  };
}

function joinPath(id: string, label: string): string {
  return `${id}/${label}`;
}

/**
 * Replaces characters that do not belong in an anchor with dashes. Keeps letters of all scripts and emoji,
 * including sequences with joiners.
 */
function toSlug(path: string): string {
  return path.replace(/[^\w./=\p{L}\p{M}\p{N}\p{So}\p{Emoji_Modifier}\p{Join_Control}-]+/gu, '-');
}
