/**
 * `npm run test:mutation -- [FILE[:FROM-TO]…] [--sample N] [--seed N] [--tests GLOB] [--jobs N]` changes the
 * code in `targets.ts` one expression at a time with StrykerJS, and prints each mutant that the tests do not
 * catch.
 */
import { globSync, readFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { Mutant, MutantResult, PartialStrykerOptions } from '@stryker-mutator/api/core';
import { Stryker } from '@stryker-mutator/core';
import { prepareCompileCacheFolder } from '../../base/platform/user-folders.ts';
import { packageRoot } from '../../base/util/host.ts';
import { formatStrykerRange, sampleMutants } from './sample.ts';
import { sampledMutantLocations } from './sample-plugin.ts';
import { MUTATION_AREAS, type MutationArea } from './targets.ts';

const DEFAULT_SEED = 42;
/**
 * The fraction of mutants that the tests must catch. Some mutants do not change the behaviour, so even a
 * complete test suite stays below 100%. The value is a judgement call.
 */
const MIN_KILLED_FRACTION = 0.85;
const MAX_SHOWN_CHARACTERS = 100;

const { values: flags, positionals: named } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string' },
    seed: { type: 'string' },
    tests: { type: 'string', multiple: true },
    jobs: { type: 'string' },
  },
});

function listSources({ sources }: MutationArea): string[] {
  return globSync([...sources], { exclude: ['**/*.test.ts', '**/testdata/**'] }).sort();
}

function stripLineRange(target: string): string {
  return target.split(':')[0]!;
}

function runStryker(area: MutationArea, mutate: string[], isSample: boolean): Promise<MutantResult[]> {
  process.env['FLATLINE_MUTATION_TESTS'] = JSON.stringify(flags.tests ?? area.tests);
  const options = {
    mutate,
    testRunner: 'vitest',
    plugins: ['@stryker-mutator/vitest-runner', fileURLToPath(import.meta.resolve('./sample-plugin.ts'))],
    ignorers: isSample ? ['outside-sample'] : [],
    vitest: { configFile: 'harness/dev/mutation/vitest.config.ts', related: false, pool: 'forks' },
    // Stryker would rewrite the tsconfig with TypeScript's JavaScript API, which TypeScript 7 does not have.
    tsconfigFile: 'none',
    disableTypeChecks: false,
    ignorePatterns: ['/dist', '/site', '.flatline'],
    tempDirName: join(tmpdir(), `flatline-mutation-${process.pid}`),
    cleanTempDir: 'always',
    concurrency: Number(flags.jobs ?? availableParallelism()),
    // A mutant whose tests time out counts as killed. The timeout must therefore be so long that a busy
    // machine cannot cause it.
    timeoutMS: 30_000,
    dryRunTimeoutMinutes: 20,
    reporters: process.stderr.isTTY ? ['progress'] : [],
    logLevel: 'error',
  };
  return new Stryker(options as PartialStrykerOptions).runMutationTest();
}

function computeMutantKey({ fileName, location, replacement }: Mutant, firstIndex: 0 | 1): string {
  const positions = [location.start, location.end].flatMap(({ line, column }) => [
    line - firstIndex,
    column - firstIndex,
  ]);
  return JSON.stringify([relative('.', fileName), positions, replacement]);
}

/**
 * Formats a surviving mutant as its location, the original code and the replacement. Lines and columns in
 * Stryker's results are 1-based.
 */
function describeSurvivor({ fileName, location, replacement, status }: MutantResult): string {
  const { start, end } = location;
  const lines = readFileSync(fileName, 'utf8')
    .split('\n')
    .slice(start.line - 1, end.line);
  lines[lines.length - 1] = lines.at(-1)!.slice(0, end.column - 1);
  const original = lines.join('\n').slice(start.column - 1);
  const shorten = (code: string): string => code.replace(/\s+/g, ' ').slice(0, MAX_SHOWN_CHARACTERS);
  const place = `${relative('.', fileName)}:${start.line}:${start.column}`;
  const note = status === 'Survived' ? '' : ` (${status})`;
  return `${place}${note}  ${shorten(original)}  →  ${shorten(replacement)}`;
}

process.chdir(packageRoot());
process.env['NODE_COMPILE_CACHE'] ||= prepareCompileCacheFolder();

const allSources = Object.values(MUTATION_AREAS).flatMap(listSources);
const unknown = named.filter((target) => !allSources.includes(stripLineRange(target)));
if (unknown.length > 0) {
  process.stderr.write(`${unknown.join(', ')}: not a file of harness/dev/mutation/targets.ts\n`);
  process.exit(64);
}
if (flags.sample !== undefined && named.some((target) => target.includes(':'))) {
  process.stderr.write('--sample draws from whole files: remove the line numbers\n');
  process.exit(64);
}
const targets = named.length > 0 ? named : allSources;
const sample =
  flags.sample === undefined
    ? undefined
    : await sampleMutants(targets, Number(flags.sample), Number(flags.seed ?? DEFAULT_SEED));
const sampled = new Set(sample?.map((mutant) => computeMutantKey(mutant, 0)));
const ranges = sample?.map(({ fileName, location }) => formatStrykerRange(fileName, location)) ?? targets;
sampledMutantLocations.push(...(sample?.map(({ location }) => location) ?? []));

let tested = 0;
let killed = 0;
for (const [name, area] of Object.entries(MUTATION_AREAS)) {
  const sources = listSources(area);
  const mutate = ranges.filter((range) => sources.includes(stripLineRange(range)));
  if (mutate.length === 0) continue;
  const areaResults = await runStryker(area, mutate, sample !== undefined);
  const results = areaResults.filter((mutant) => !sample || sampled.has(computeMutantKey(mutant, 1)));
  const survivors = results.filter(({ status }) => status !== 'Killed' && status !== 'Timeout');
  const timeouts = results.filter(({ status }) => status === 'Timeout').length;
  tested += results.length;
  killed += results.length - survivors.length;
  process.stdout.write(
    `${name}: ${results.length - survivors.length} of ${results.length} killed, ${timeouts} of them by a timeout\n`,
  );
  for (const survivor of survivors) process.stdout.write(`  ${describeSurvivor(survivor)}\n`);
}
if (sample && tested !== sample.length)
  throw new Error(`Stryker tested ${tested} of the ${sample.length} mutants that were drawn`);
process.stdout.write(`${killed} of ${tested} mutants killed (${((100 * killed) / tested).toFixed(1)} %)\n`);
process.exitCode = killed >= MIN_KILLED_FRACTION * tested && tested > 0 ? 0 : 1;
