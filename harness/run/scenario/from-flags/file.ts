/** Writes the scenario that flags describe as a file that gives the same results. */
import { resolve } from 'node:path';
import { Document, isCollection, isMap, isScalar, visit } from 'yaml';
import { namesModels, SYSTEM_MODEL_PREFIX } from '../../../candidates/loading/lineups.ts';
import { splitSpec } from '../../../candidates/loading/parse.ts';
import { isFilePath } from '../../../candidates/loading/resolve.ts';
import { SAVED_SCENARIO_FILE } from '../../../trace/run-folder.ts';
import type { ScenarioFromFlags } from '../given.ts';
import { formatRerunCommand } from '../identity.ts';
import type { ScenarioOverrides } from '../overrides.ts';

/** The file starts with the command that runs it, which has the flags that the file does not hold. */
export function formatScenarioFromFlags(
  { source }: ScenarioFromFlags,
  { detectors, patterns, seed, interval, ...others }: ScenarioOverrides,
  simulate: boolean,
): string {
  const document = new Document(source.value);
  if (patterns) document.setIn(['heartbeat', 'pattern'], patterns.map(withAbsolutePath));
  if (detectors) document.set('detectors', detectors.written.map(toMovableDetector));
  if (seed !== undefined) document.set('seed', seed);
  visit(document, (_, node) => {
    if (!isMap(node)) return;
    const fault = node.get('fault', true);
    if (isScalar(fault)) fault.value = withAbsolutePath(String(fault.value));
    node.flow = fault !== undefined || !node.items.some(({ value }) => isCollection(value));
  });
  // Without the flag, a model with `scale` would run at an interval of its own.
  const hasModels = detectors?.uses.some(namesModels);
  const flags = {
    ...others,
    simulate,
    interval: interval?.length === 1 && !hasModels ? undefined : interval,
  };
  document.commentBefore = ` ${formatRerunCommand([`./${SAVED_SCENARIO_FILE}`], [], flags)}`;
  return document.toString({ lineWidth: 0 });
}

/** A detector is also looked up in the working directory, so its path stays relative, and can be committed. */
function toMovableDetector(spec: string): string {
  return spec.startsWith(SYSTEM_MODEL_PREFIX) ? withAbsolutePath(spec) : spec;
}

/** A scenario's paths are relative to its file, and this file is meant to be moved. */
function withAbsolutePath(spec: string): string {
  if (spec.startsWith(SYSTEM_MODEL_PREFIX))
    return SYSTEM_MODEL_PREFIX + withAbsolutePath(spec.slice(SYSTEM_MODEL_PREFIX.length));
  const { use } = splitSpec(spec);
  return isFilePath(use) ? resolve(use) + spec.slice(use.length) : spec;
}
