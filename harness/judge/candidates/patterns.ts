/** The heartbeat patterns that a scenario compares, and what is judged of each. */
import { resolve } from 'node:path';
import type { Candidate, Ms, PatternUse } from '../../base/model.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { importNamed } from '../../base/util/modules.ts';
import { explain, type Problem } from '../../base/util/problems.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { patternAllowance } from '../../catalogue/patterns/allowance.ts';
import { isPattern, type Pattern, type PatternCluster } from '../../catalogue/patterns/define.ts';
import { patterns } from '../../catalogue/patterns/index.ts';
import { loadPattern } from '../../catalogue/patterns/load.ts';
import { uselessSavings } from '../../catalogue/patterns/savings.ts';
import { partsOfLabel } from './label.ts';
import { type CandidateSpec, combinations } from './lineups.ts';
import { parseDetector } from './parse.ts';
import { namesFile } from './resolve.ts';

const PATH = ['heartbeat', 'pattern'] as const;

interface ResolvedPatterns {
  /** One for each combination of settings. */
  readonly patterns: PatternUse[];
  /** Why some are missing. */
  readonly leftOut: string[];
  readonly problems: Problem[];
}

export async function resolvePatterns(
  written: readonly string[],
  folder: string,
  cluster: PatternCluster,
): Promise<ResolvedPatterns> {
  const problems: Problem[] = [];
  const leftOut = new Set<string>();
  const found: PatternUse[] = [];
  for (const text of written) {
    const spec = parseDetector(text);
    const known = await findPattern(spec.use, folder);
    if ('message' in known) {
      problems.push({ path: PATH, message: known.message });
      continue;
    }
    const { name, most } = known.pattern;
    if (cluster.size > most.nodes) leftOut.add(`${name} is limited to ${most.nodes} nodes: ${most.why}`);
    else found.push(...usesOf(spec, known, cluster, problems));
  }
  if (found.length === 0)
    problems.push(...[...leftOut].map((message) => ({ path: ['topology', 'nodes'], message })));
  const twice = found.find(({ label }, i) => found.findIndex((other) => other.label === label) !== i);
  if (twice) problems.push({ path: PATH, message: `"${twice.label}" is listed twice` });
  return { patterns: found, leftOut: [...leftOut], problems };
}

interface FoundPattern {
  readonly pattern: Pattern;
  readonly file?: string;
}

async function findPattern(use: string, folder: string): Promise<FoundPattern | { message: string }> {
  if (Object.hasOwn(patterns, use)) return { pattern: await loadPattern({ name: use }) };
  if (!namesFile(use)) {
    const names = Object.keys(patterns);
    return {
      message: `unknown protocol "${use}"${didYouMean(use, names)} (see flatline list patterns; for a file, pass its path: ./${use}.ts)`,
    };
  }
  const file = resolve(folder, use);
  const found = await importNamed(use, file, {
    kind: 'pattern',
    helper: 'definePattern',
    isValid: isPattern,
    load: () => loadPattern({ name: use, file }),
  });
  return 'message' in found ? found : { pattern: found.value, file };
}

function usesOf(
  spec: CandidateSpec,
  { pattern, file }: FoundPattern,
  cluster: PatternCluster,
  problems: Problem[],
): PatternUse[] {
  const { name, counts, params: schema } = pattern;
  return combinations(spec).flatMap((settings): PatternUse[] => {
    const parsed = schema.safeParse(settings);
    if (!parsed.success) {
      for (const { message, key, path } of explain(parsed.error.issues, schema, settings)) {
        const setting = key ?? path[0];
        problems.push({
          path: PATH,
          message: `${name}: ${setting === undefined ? '' : `${setting}: `}${message}`,
        });
      }
      return [];
    }
    const useless = uselessSavings(pattern, parsed.data);
    if (useless.length > 0) {
      problems.push(...useless.map((message) => ({ path: PATH, message })));
      return [];
    }
    const shown = Object.entries(settings).map(([param, value]) => `${param}=${String(value)}`);
    // a file may have the name of a built-in pattern
    const isTaken = file !== undefined && Object.hasOwn(patterns, name);
    const label = [isTaken ? spec.use : name, ...shown].join(' ');
    const params = parsed.data as PatternUse['params'];
    const readmission = patternAllowance(pattern, params, cluster);
    const { allowance } = readmission;
    if (!(Number.isFinite(allowance) && allowance > 0)) {
      const message = `${name}: allowance() must return a positive time in milliseconds, not ${allowance}`;
      problems.push({ path: PATH, message });
      return [];
    }
    return [
      { label, name, ...(file !== undefined && { file }), params, ...(counts && { counts }), ...readmission },
    ];
  });
}

/** The detectors of a scenario with patterns that names none. */
export function detectorsFor(interval: Ms): CandidateSpec[] {
  return [{ use: 'fixed', with: { timeout: formatDuration(10 * interval) }, grid: {} }];
}

/** Patterns that decide by themselves are candidates. On any other, each detector is one. */
export function candidatesOn(patterns: readonly PatternUse[], detectors: readonly Candidate[]): Candidate[] {
  return patterns.flatMap((pattern): Candidate[] => {
    const { label, name, params, counts } = pattern;
    if (counts) return [{ label, detector: name, params, pattern }];
    return detectors.map((detector) => ({
      ...detector,
      label:
        detectors.length === 1
          ? label
          : patterns.length === 1
            ? detector.label
            : joined({ label, detector: name }, detector),
      pattern,
    }));
  });
}

/** `ring successors=2` and `fixed timeout=3s` are `ring+fixed successors=2 timeout=3s`. */
function joined(...both: readonly [Parameters<typeof partsOfLabel>[0], Candidate]): string {
  const parts = both.map(partsOfLabel);
  return [parts.map(({ name }) => name).join('+'), ...parts.flatMap(({ params }) => params)].join(' ');
}
