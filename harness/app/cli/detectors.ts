import { join, resolve } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { detectors } from '../../../detectors/index.ts';
import { DEFAULT_CHECK_INTERVAL_MS } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { EXIT_CODES, FlatlineError } from '../../base/util/errors.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import { createNewFiles } from '../../base/util/files.ts';
import { flatlineCommandPrefix, packageRoot } from '../../base/util/host.ts';
import { findPackageRunner } from '../../base/util/package-manager.ts';
import { isExternalProgram } from '../../candidates/loading/kinds.ts';
import { parseDetectorInputs, resolveCandidatesOrThrow } from '../../candidates/loading/resolve.ts';
import type { RuleVerdict } from '../../judge/contract/checked-detector.ts';
import { RULES_OF_DEADLINES } from '../../judge/contract/clause.ts';
import { formatRuleVerdicts } from './detector-verdicts.ts';
import type { LikenessReport } from './detectors-like.ts';
import { renderDetectorTemplates, toExplicitPath } from './init.ts';
import { parseDurationFlag, parseHeartbeatInterval } from './options.ts';
import { runInterruptibly, type Terminal } from './terminal.ts';

/**
 * The default of `--tolerance`. A judgement call: a clock that counts whole milliseconds, as Akka's does, moves
 * a deadline by up to 1 ms, and rounding the mean or searching for a level's deadline adds less than that.
 */
const DEFAULT_TOLERANCE_MS: Ms = 2;

interface DetectorCheck {
  readonly clauses: RuleVerdict[];
  readonly like?: LikenessReport;
  readonly text: string;
}

export function detectorsCommand(terminal: Terminal) {
  return new Command('detectors').addCommand(checkCommand(terminal)).addCommand(newCommand(terminal));
}

function checkCommand(terminal: Terminal) {
  return new Command('check')
    .description('Check detectors against the rules that all detectors must obey')
    .argument(
      '[detectors...]',
      'detectors to check, such as phi or ./my-detector.ts:alpha=2 (default: all built-in detectors)',
    )
    .option(
      '--interval <time>',
      'your heartbeat interval. Without it, a timeout passes if it suits an interval of 10ms, 1s or 30s (default: 1s)',
      parseHeartbeatInterval,
    )
    .option(
      '--like <detector>',
      'instead of checking the rules, compare the deadlines with those of this detector, such as akka:pause=0s',
    )
    .option(
      '--tolerance <duration>',
      `with --like: the largest accepted difference between two deadlines (default: ${DEFAULT_TOLERANCE_MS}ms)`,
      parseDurationFlag,
    )
    .option('--allow-unbounded-memory', 'accept a detector whose memory keeps growing')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      '\nExits 1 if a detector breaks a rule, leaks memory, or differs from the detector of --like.',
    )
    .action(async (named, { interval, like, tolerance, allowUnboundedMemory = false, json }) => {
      requireCompleteLikeOptions(named, like, tolerance);
      const specs = named.length > 0 ? named : Object.keys(detectors);
      const mainInterval = interval ?? DEFAULT_CHECK_INTERVAL_MS;
      const candidates = await resolveUntested(specs, mainInterval, 'argument [detectors...]');
      const original = like === undefined ? undefined : await resolveOriginal(like, mainInterval);
      const results: ({ detector: string } & Omit<DetectorCheck, 'text'>)[] = [];
      const report = (candidate: Candidate, { text, ...result }: DetectorCheck): void => {
        results.push({ detector: candidate.label, ...result });
        if (!json) terminal.print(text);
      };
      let isInterrupted = false;
      if (original) {
        const options = { interval: mainInterval, tolerance: tolerance ?? DEFAULT_TOLERANCE_MS };
        for (const candidate of candidates)
          report(candidate, await checkAgainstOriginal(candidate, original, options, terminal));
      } else {
        isInterrupted = await runInterruptibly(terminal, 'stopping the check', async (stop) => {
          for (const candidate of candidates) {
            if (stop.aborted) break;
            report(
              candidate,
              await checkContract(candidate, { interval, allowUnboundedMemory }, terminal, stop),
            );
          }
          return stop.aborted;
        });
      }
      const broken = results.filter(({ clauses }) => clauses.some((clause) => clause.broken));
      const claim = original ? `are like ${original.label}` : 'follow the contract';
      if (json) terminal.print(JSON.stringify(results));
      else if (results.length > 1 && !isInterrupted)
        terminal.print(
          escapeForTerminal(`${results.length - broken.length} of ${results.length} detectors ${claim}`),
        );
      if (isInterrupted) terminal.exitCode = EXIT_CODES.interrupted;
      else if (broken.length > 0) terminal.exitCode = EXIT_CODES.failed;
    });
}

function requireCompleteLikeOptions(named: readonly string[], like?: string, tolerance?: Ms): void {
  const fix = 'name both detectors, as in: flatline detectors check ./port.ts --like akka';
  if (like === undefined && tolerance !== undefined)
    throw new FlatlineError('missing-value', '--tolerance needs --like', { where: 'flag --tolerance', fix });
  if (like !== undefined && named.length === 0) {
    const where = 'argument [detectors...]';
    throw new FlatlineError('missing-value', `no detector to compare with ${like}`, { where, fix });
  }
}

/** Resolves detectors without the smoke test, whose failure the check reports as a broken rule. */
function resolveUntested(specs: readonly string[], interval: Ms, where: string): Promise<Candidate[]> {
  const parsed = parseDetectorInputs(specs, process.cwd(), where);
  return resolveCandidatesOrThrow({ ...parsed, smokeTest: () => undefined }, interval);
}

async function resolveOriginal(spec: string, interval: Ms): Promise<Candidate> {
  const where = 'flag --like';
  const [original, another] = await resolveUntested([spec], interval, where);
  if (!another) return original!;
  const fix = 'name a single detector, with one value for each parameter';
  throw new FlatlineError('invalid-value', `"${spec}" names several configurations`, { where, fix });
}

async function checkContract(
  candidate: Candidate,
  { interval, allowUnboundedMemory }: { interval: Ms | undefined; allowUnboundedMemory: boolean },
  terminal: Terminal,
  stop: AbortSignal,
): Promise<DetectorCheck> {
  const { judgeRulesInThread } = await import('../../judge/contract/rules-in-thread.ts');
  const onProgress = createProgressLogger(candidate, 'rules', terminal);
  const clauses = await judgeRulesInThread({ candidate, interval }, stop, onProgress);
  // A detector that throws or keeps slowing down would not get through the heartbeats of the memory check.
  const isSound = clauses.every(
    ({ sentence, broken, notJudged }) => !broken && (!notJudged || sentence === RULES_OF_DEADLINES),
  );
  if (!allowUnboundedMemory && isSound) {
    const violation = await checkMemory(candidate, interval ?? DEFAULT_CHECK_INTERVAL_MS, terminal, stop);
    if (violation) clauses.push(violation);
  }
  return { clauses, text: formatRuleVerdicts(candidate.label, clauses) };
}

async function checkMemory(
  candidate: Candidate,
  interval: Ms,
  terminal: Terminal,
  stop: AbortSignal,
): Promise<RuleVerdict | undefined> {
  if (isExternalProgram(candidate.file)) {
    terminal.log(`${candidate.label}: the memory of an external program is not checked`);
    return undefined;
  }
  const { findMemoryViolation } = await import('../../judge/contract/growth.ts');
  return findMemoryViolation({ candidate, interval }, stop);
}

async function checkAgainstOriginal(
  port: Candidate,
  original: Candidate,
  options: { interval: Ms; tolerance: Ms },
  terminal: Terminal,
): Promise<DetectorCheck> {
  const { CheckedDetector } = await import('../../judge/contract/checked-detector.ts');
  const { checkLikeness } = await import('./detectors-like.ts');
  return checkLikeness(
    { port: await CheckedDetector.load(port), original: await CheckedDetector.load(original) },
    { ...options, onProgress: createProgressLogger(port, 'inputs', terminal) },
  );
}

/**
 * The minimum time between two progress lines of `flatline detectors check`. Without them, a slow check would
 * seem to hang.
 */
const PROGRESS_INTERVAL_MS: Ms = 2000;

function createProgressLogger(
  { label }: Candidate,
  unit: string,
  terminal: Terminal,
): (done: number, total: number) => void {
  let lastLoggedAt = performance.now();
  return (done, total) => {
    if (performance.now() - lastLoggedAt <= PROGRESS_INTERVAL_MS) return;
    terminal.log(`checking ${label}: ${done} of ${total} ${unit}`);
    lastLoggedAt = performance.now();
  };
}

function newCommand(terminal: Terminal) {
  return new Command('new')
    .description('Create a detector and its test')
    .argument('<name>', 'detector name in lower case with hyphens, such as my-detector')
    .option('-o, --out <directory>', 'directory to create the files in', '.')
    .action((name, { out }) => {
      const where = 'argument <name>';
      if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name)) {
        const fix = 'use lower case with hyphens, such as my-detector';
        throw new FlatlineError('invalid-value', `invalid name "${name}"`, { where, fix });
      }
      if (Object.hasOwn(detectors, name)) {
        const fix = 'choose another name';
        throw new FlatlineError('invalid-value', `"${name}" is the name of a built-in detector`, {
          where,
          fix,
        });
      }
      const templateFiles = renderDetectorTemplates(name);
      const files =
        resolve(out) === join(packageRoot(), 'detectors') ? useBuiltInImports(templateFiles) : templateFiles;
      createNewFiles(resolve(out), files);
      const path = quoteShellArgument(toExplicitPath(out, `${name}.ts`));
      const lines = [
        ...Object.keys(files).map((file) => `created ${join(out, file)}`),
        'next:',
        `  ${flatlineCommandPrefix()} detectors check ${path}`,
        `  ${flatlineCommandPrefix()} run --suite ci --simulate -d ${path}`,
        `  ${findPackageRunner()} vitest run ${name}`,
      ];
      terminal.print(escapeForTerminal(lines.join('\n')));
    });
}

/**
 * Maps the template's imports from the `flatline` package to the relative imports that a built-in detector
 * uses.
 */
const BUILT_IN_IMPORTS: Readonly<Record<string, string>> = {
  "import { defineDetector, type FamilyState, RunningWindow, z } from 'flatline';":
    "import * as z from 'zod';\nimport { defineDetector, type FamilyState } from '../harness/base/detector.ts';\nimport { RunningWindow } from '../harness/base/stats/moving-window.ts';",
  "import { contractOf } from 'flatline';\nimport { expect, test } from 'vitest';":
    "import { expect, test } from 'vitest';\nimport { contractOf } from '../harness/judge/contract/index.ts';",
};

function useBuiltInImports(files: Readonly<Record<string, string>>): Record<string, string> {
  const rewrite = (text: string): string =>
    Object.entries(BUILT_IN_IMPORTS).reduce(
      (rewritten, [packageImports, relativeImports]) => rewritten.replace(packageImports, relativeImports),
      text,
    );
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [name, rewrite(text)]));
}
