/**
 * A Stryker plug-in. Stryker tests every mutant inside a range of `mutate`, which is a whole function if its body
 * was drawn. This plug-in skips the code in such a range that holds no mutant of the sample.
 */
import type { Location, Position } from '@stryker-mutator/api/core';
import { declareValuePlugin, type Plugin, PluginKind } from '@stryker-mutator/api/plugin';

/** `main.ts` fills this before it starts Stryker, in the same process. Lines count from 0. */
export const sampledLocations: Location[] = [];

function isAtOrBefore(first: Position, second: Position): boolean {
  return first.line < second.line || (first.line === second.line && first.column <= second.column);
}

/** @param loc as Babel has it, where lines count from 1 */
function holdsSampledMutant(loc: Location): boolean {
  const start = { line: loc.start.line - 1, column: loc.start.column };
  const end = { line: loc.end.line - 1, column: loc.end.column };
  return sampledLocations.some(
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
