/** Checks that the output shown in a guide is what its command prints. */
import { relative } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from './cli.ts';
import {
  createGuideProject,
  elideOutputLikeGuide,
  extractGuideCommands,
  listDocumentedCommandOutputs,
  splitShellArguments,
} from './guides.ts';

/** Matches the commands whose output is the same on every machine, and that need no third-party logs. */
const REPRODUCIBLE_COMMAND =
  /^run .*--simulate|^tune (--system (?!.*\.log)|sentinel\.log|(wan|week)\.fltrace)/;
/** Matches the commands that run a sweep, a suite, many trials, a long outage or a long trace. */
const SLOW_COMMAND = /^run .*(--interval|--suite|--trials|long-outage|traffic\.yaml)|^tune \w+\.fltrace/;

export function defineGuideOutputTests(tier: 'long' | 'nightly'): void {
  const examples = listDocumentedCommandOutputs(REPRODUCIBLE_COMMAND).filter(
    ([, command]) => SLOW_COMMAND.test(command) === (tier === 'nightly'),
  );
  test.each(examples)('%s: flatline %s prints what it says', expectDocumentedOutput);
}

/** Runs a command in a project with the guide's example files, and with the trace or detector that it needs. */
async function expectDocumentedOutput(guide: string, command: string, output: string): Promise<void> {
  const cwd = createGuideProject(guide);
  const [, trace, detector] = /(\w+\.fltrace)|\.\/(\w+)\.ts/.exec(command) ?? [];
  const make = extractGuideCommands(guide).find(
    (candidate) =>
      (candidate.startsWith('trace generate') && candidate.endsWith(`-o ${trace}`)) ||
      candidate === `detectors new ${detector}`,
  );
  if (make) expect((await flatline(splitShellArguments(make), { cwd })).exitCode).toBe(0);
  const { stdout } = await flatline([...splitShellArguments(command), '--quiet'], { cwd });
  // The project's packages are symlinks into this repository, whereas a reader has installed them.
  const printed = stdout.replaceAll(`${relative(cwd, packageRoot())}/node_modules/`, 'node_modules/');
  expect(elideOutputLikeGuide(printed, output)).toBe(output);
}
