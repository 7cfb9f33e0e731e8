/** Runs a shell step of a GitHub Actions job locally. The nightly tier runs whole jobs under act. */
import { readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { createTestFolder, writeTestFiles } from './projects.ts';

export interface WorkflowStep {
  readonly name?: string;
  readonly run?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string | number>>;
}

interface LocalRunner {
  readonly cwd: string;
  /** Values of expressions, such as `inputs.run`. */
  readonly values?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
}

interface WorkflowStepResult {
  readonly exitCode: number | undefined;
  readonly output: string;
  readonly summary: string;
}

export async function runWorkflowStep(step: WorkflowStep, runner: LocalRunner): Promise<WorkflowStepResult> {
  const outerVariables = /^(CI|GITHUB_.*|FORCE_COLOR|NODE_OPTIONS|npm_.*)$/;
  const inherited = Object.entries(process.env).filter(([name]) => !outerVariables.test(name));
  const env = Object.entries(step.env ?? {}).map(([name, value]) => [name, evaluate(String(value), runner)]);
  const folder = createTestFolder();
  const summaryFile = join(folder, 'summary.md');
  writeTestFiles(folder, { 'summary.md': '' });
  const { exitCode, all } = await execa('bash', ['-ec', step.run!], {
    cwd: runner.cwd,
    env: {
      ...Object.fromEntries(inherited),
      CI: 'true',
      GITHUB_ACTIONS: 'true',
      GITHUB_STEP_SUMMARY: summaryFile,
      PATH: `${dirname(process.execPath)}${delimiter}${process.env['PATH']}`,
      ...runner.env,
      ...Object.fromEntries(env),
    },
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  return { exitCode, output: all, summary: readFileSync(summaryFile, 'utf8') };
}

function evaluate(text: string, { values = {} }: LocalRunner): string {
  return text.replaceAll(/\$\{\{ *([^}]+?) *\}\}/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`this runner does not know \${{ ${name} }}`);
    return value;
  });
}
