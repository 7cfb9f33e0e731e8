/**
 * A Stryker plugin that skips code containing no sampled mutant. Without it, Stryker tests every mutant in a
 * `mutate` range, which is a whole function if the sampled mutant replaces the function's body.
 */
import type { Location, Position } from '@stryker-mutator/api/core';
import { declareValuePlugin, type Plugin, PluginKind } from '@stryker-mutator/api/plugin';

/**
 * The locations of the sampled mutants, with 0-based lines. `main.ts` fills the array before it starts
 * Stryker in the same process.
 */
export const sampledMutantLocations: Location[] = [];

function isAtOrBefore(first: Position, second: Position): boolean {
  return first.line < second.line || (first.line === second.line && first.column <= second.column);
}

/** Returns whether a Babel source location, whose lines are 1-based, contains a sampled mutant. */
function holdsSampledMutant(loc: Location): boolean {
  const start = { line: loc.start.line - 1, column: loc.start.column };
  const end = { line: loc.end.line - 1, column: loc.end.column };
  return sampledMutantLocations.some(
    (sampled) => isAtOrBefore(start, sampled.start) && isAtOrBefore(sampled.end, end),
  );
}

export const strykerPlugins: Plugin<PluginKind.Ignore>[] = [
  declareValuePlugin(PluginKind.Ignore, 'outside-sample', {
    shouldIgnore(path) {
      const { loc } = (path as { node: { loc?: Location | null } }).node;
      return !loc || holdsSampledMutant(loc) ? undefined : 'not in the sample';
    },
  }),
];
