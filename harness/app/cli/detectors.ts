import { join, resolve } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { detectors } from '../../../detectors/index.ts';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { dropFamilyIfWrapped } from '../../base/detector.ts';
import type { Candidate, Ms } from '../../base/model.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { EXIT_CODES, FlatlineError } from '../../base/util/errors.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import { createNewFiles } from '../../base/util/files.ts';
import { flatlineCommandPrefix, packageRoot } from '../../base/util/host.ts';
import { findPackageRunner } from '../../base/util/package-manager.ts';
import { buildContractChecks } from '../../judge/candidates/contract/index.ts';
import {
  type ClauseVerdict,
  evaluateClause,
  formatVerdictSummary,
} from '../../judge/candidates/contract/verdicts.ts';
import { isExternalProgram } from '../../judge/candidates/kinds.ts';
import { loadDetector } from '../../judge/candidates/load.ts';
import { resolveCandidatesByName } from '../../judge/candidates/resolve.ts';
import { renderDetectorTemplates, toExplicitPath } from './init.ts';
import type { Terminal } from './terminal.ts';

/** The heartbeat interval that `flatline detectors check` uses when it tests a detector. */
const CHECK_INTERVAL_MS: Ms = 1000;
const CHECK_HEARTBEATS = 1_000_000;
/**
 * The number of heartbeats with which to check a detector that runs as an external program. Such a detector
 * gets fewer heartbeats, because each one needs a slow round trip through a pipe.
 */
const PROGRAM_CHECK_HEARTBEATS = 10_000;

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
    .option('--json', 'print the result as JSON')
    .addHelpText('after', '\nThe output lists each rule. Exits 1 if a detector breaks one.')
    .action(async (named, options) => {
      const specs = named.length > 0 ? named : Object.keys(detectors);
      const candidates = await resolveCandidatesByName(specs, CHECK_INTERVAL_MS, 'argument [detectors...]');
      const results: { detector: string; clauses: ClauseVerdict[] }[] = [];
      for (const candidate of candidates) {
        const clauses = await checkContract(candidate, terminal.log);
        results.push({ detector: candidate.label, clauses });
        if (!options.json) terminal.print(formatVerdicts(candidate, clauses, candidates.length > 1));
      }
      const broken = results.filter(({ clauses }) => clauses.some((clause) => clause.broken));
      if (options.json) terminal.print(JSON.stringify(results));
      else if (results.length > 1)
        terminal.print(
          `${results.length - broken.length} of ${results.length} detectors follow the contract`,
        );
      if (broken.length > 0) terminal.exitCode = EXIT_CODES.failed;
    });
}

/**
 * The minimum time between two progress lines of `flatline detectors check`. Without them, a slow check would
 * seem to hang.
 */
const PROGRESS_INTERVAL_MS: Ms = 2000;

async function checkContract(candidate: Candidate, log: (line: string) => void): Promise<ClauseVerdict[]> {
  const definition = dropFamilyIfWrapped(await loadDetector(candidate), candidate.params, detectorWrappers);
  const heartbeatCount = isExternalProgram(candidate.file) ? PROGRAM_CHECK_HEARTBEATS : CHECK_HEARTBEATS;
  let lastLoggedAt = performance.now();
  return buildContractChecks(definition, candidate.params, CHECK_INTERVAL_MS, heartbeatCount).map(
    (clause, done, { length }) => {
      if (performance.now() - lastLoggedAt > PROGRESS_INTERVAL_MS) {
        log(`checking ${candidate.label}: ${done} of ${length} rules`);
        lastLoggedAt = performance.now();
      }
      return evaluateClause(clause);
    },
  );
}

function formatVerdicts(
  { label }: Candidate,
  clauses: readonly ClauseVerdict[],
  onlyViolations: boolean,
): string {
  const shown = onlyViolations ? clauses.filter(({ broken }) => broken) : clauses;
  const lines = shown.flatMap(({ sentence, broken }) => [
    `  ${broken ? '✗' : '✓'} ${sentence}`,
    ...(broken ? [`      ${broken.what}`] : []),
    ...(broken?.fix ? [`      fix: ${broken.fix}`] : []),
  ]);
  return escapeForTerminal([formatVerdictSummary(label, clauses), ...lines].join('\n'));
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
        `  ${flatlineCommandPrefix()} run crash -d ${path}`,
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
    "import { expect, test } from 'vitest';\nimport { contractOf } from '../harness/judge/candidates/contract/index.ts';",
};

function useBuiltInImports(files: Readonly<Record<string, string>>): Record<string, string> {
  const rewrite = (text: string): string =>
    Object.entries(BUILT_IN_IMPORTS).reduce(
      (rewritten, [packageImports, relativeImports]) => rewritten.replace(packageImports, relativeImports),
      text,
    );
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [name, rewrite(text)]));
}
