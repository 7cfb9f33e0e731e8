/** Resolves the protocols that a scenario compares, and derives the candidates to score for each. */
import { resolve } from 'node:path';
import type { Candidate, PatternConfiguration } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { importUserDefinition } from '../../base/util/modules.ts';
import { explainSchemaIssues, type ValidationProblem } from '../../base/util/problems.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { computePatternAllowance } from '../../catalogue/patterns/allowance.ts';
import { type ClusterSizeAndInterval, isPattern, type Pattern } from '../../catalogue/patterns/define.ts';
import { patterns } from '../../catalogue/patterns/index.ts';
import { loadPattern } from '../../catalogue/patterns/load.ts';
import { describeIneffectiveTrafficParams } from '../../catalogue/patterns/savings.ts';
import { formatConfigurationLabel, splitLabelIntoNameAndParams, toWrittenParams } from './label.ts';
import { type CandidateSpec, expandParameterGrid, toPresetParam } from './lineups.ts';
import { parseDetectorFlag } from './parse.ts';
import { isFilePath } from './resolve.ts';

const PATTERN_KEY_PATH = ['heartbeat', 'pattern'] as const;

interface ResolvedPatterns {
  /** One entry for each protocol and combination of its parameters. */
  readonly patterns: PatternConfiguration[];
  /** Why protocols were skipped, such as a cluster that exceeds a protocol's node limit. */
  readonly leftOut: string[];
  readonly problems: ValidationProblem[];
}

/** Loads protocols by name or path, validates their parameters and expands their sweeps. */
export async function resolvePatterns(
  written: readonly string[],
  folder: string,
  cluster: ClusterSizeAndInterval,
): Promise<ResolvedPatterns> {
  const problems: ValidationProblem[] = [];
  const leftOut = new Set<string>();
  const uses: PatternConfiguration[] = [];
  for (const text of written) {
    const spec = parseDetectorFlag(text);
    const lookup = await findPattern(spec.use, folder);
    if ('message' in lookup) {
      problems.push({ path: PATTERN_KEY_PATH, message: lookup.message });
      continue;
    }
    if (spec.bareValues) {
      problems.push({
        path: PATTERN_KEY_PATH,
        message: `expected param=value, not "${spec.bareValues.join('|')}"`,
      });
      continue;
    }
    const { name, most } = lookup.pattern;
    if (cluster.size > most.nodes) leftOut.add(`${name} is limited to ${most.nodes} nodes: ${most.why}`);
    else uses.push(...expandPatternUses(spec, lookup, cluster, problems));
  }
  if (uses.length === 0)
    problems.push(...[...leftOut].map((message) => ({ path: ['topology', 'nodes'], message })));
  const duplicate = uses.find(({ label }, i) => uses.findIndex((other) => other.label === label) !== i);
  if (duplicate) problems.push({ path: PATTERN_KEY_PATH, message: `"${duplicate.label}" is listed twice` });
  return { patterns: uses, leftOut: [...leftOut], problems };
}

interface FoundPattern {
  readonly pattern: Pattern;
  readonly file?: string;
}

async function findPattern(use: string, folder: string): Promise<FoundPattern | { message: string }> {
  if (Object.hasOwn(patterns, use)) return { pattern: await loadPattern({ name: use }) };
  if (!isFilePath(use)) {
    const names = Object.keys(patterns);
    return {
      message: `unknown protocol "${use}"${didYouMean(use, names)} (see flatline list patterns; for a file, pass its path: ./${use}.ts)`,
    };
  }
  const file = resolve(folder, use);
  const imported = await importUserDefinition(use, file, {
    kind: 'pattern',
    helper: 'definePattern',
    isValid: isPattern,
    load: () => loadPattern({ name: use, file }),
  });
  return 'message' in imported ? imported : { pattern: imported.value, file };
}

function expandPatternUses(
  spec: CandidateSpec,
  { pattern, file }: FoundPattern,
  cluster: ClusterSizeAndInterval,
  problems: ValidationProblem[],
): PatternConfiguration[] {
  const { name, counts, params: schema } = pattern;
  return expandParameterGrid(spec).flatMap((given): PatternConfiguration[] => {
    const parsed = schema.safeParse(given);
    if (!parsed.success) {
      for (const { message, key, path } of explainSchemaIssues(parsed.error.issues, schema, given)) {
        const param = key ?? path[0];
        problems.push({
          path: PATTERN_KEY_PATH,
          message: `${name}: ${param === undefined ? '' : `${param}: `}${message}`,
        });
      }
      return [];
    }
    const ineffective = describeIneffectiveTrafficParams(pattern, parsed.data);
    if (ineffective.length > 0) {
      problems.push(...ineffective.map((message) => ({ path: PATTERN_KEY_PATH, message })));
      return [];
    }
    const writtenParams = toWrittenParams(given);
    // A custom protocol can have the same name as a built-in one, and is then labelled with its path.
    const isTaken = file !== undefined && Object.hasOwn(patterns, name);
    const label = formatConfigurationLabel(isTaken ? spec.use : name, writtenParams);
    const params = parsed.data as PatternConfiguration['params'];
    const allowance = computePatternAllowance(pattern, params, cluster);
    if (!(Number.isFinite(allowance.duration) && allowance.duration > 0)) {
      const message = `${name}: allowance() must return a positive time in milliseconds, not ${allowance.duration}`;
      problems.push({ path: PATTERN_KEY_PATH, message });
      return [];
    }
    return [
      {
        kind: 'protocol',
        label,
        name,
        ...(file !== undefined && { file }),
        params,
        writtenParams,
        ...(counts && { counts }),
        allowance,
      },
    ];
  });
}

/**
 * Returns the detector to use if a scenario has protocols but lists no detectors: a fixed timeout of ten
 * heartbeat intervals.
 */
export function getDefaultDetectorsForPatterns(interval: Ms): CandidateSpec[] {
  return [{ use: 'fixed', with: { timeout: toPresetParam(10 * interval) }, grid: {} }];
}

/**
 * Returns the candidates for a set of protocols. A protocol that detects failures itself is one candidate.
 * Any other protocol gives one candidate per detector.
 */
export function combinePatternsWithDetectors(
  patterns: readonly PatternConfiguration[],
  detectors: readonly Candidate[],
): Candidate[] {
  return patterns.flatMap((pattern): Candidate[] => {
    const { label, name, params, counts } = pattern;
    if (counts) return [{ label, detector: name, params, pattern }];
    // The protocol carries the heartbeats, also for the model of a system.
    return detectors.map(({ interval: _, exchange: __, ...detector }) => ({
      ...detector,
      label:
        detectors.length === 1
          ? label
          : patterns.length === 1
            ? detector.label
            : joinLabels({ label, detector: name }, detector),
      pattern,
    }));
  });
}

/**
 * Combines two labels: `ring successors=2` and `fixed timeout=3s` give `ring+fixed successors=2 timeout=3s`.
 */
function joinLabels(
  ...both: readonly [Parameters<typeof splitLabelIntoNameAndParams>[0], Candidate]
): string {
  const parts = both.map(splitLabelIntoNameAndParams);
  return [parts.map(({ name }) => name).join('+'), ...parts.flatMap(({ params }) => params)].join(' ');
}
