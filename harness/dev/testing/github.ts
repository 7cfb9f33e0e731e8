/**
 * Runs a GitHub Actions job locally. Shell steps run unchanged, and the few actions that flatline's workflows
 * use are emulated.
 */
import { cpSync, existsSync, globSync, mkdirSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';

interface WorkflowStep {
  readonly name?: string;
  readonly run?: string;
  readonly uses?: string;
  readonly if?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly 'working-directory'?: string;
}

export interface WorkflowJob {
  readonly steps: readonly WorkflowStep[];
}

export interface LocalRunnerOptions {
  /** The repository that `actions/checkout` clones. */
  readonly repository: string;
  /** The job's working directory: either empty or an existing checkout. */
  readonly workspace: string;
  readonly artifacts: string;
  /** Values of expressions, such as `matrix.shard`. */
  readonly values?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
}

export interface WorkflowStepResult {
  readonly step: string;
  readonly exitCode: number;
  readonly output: string;
}

/**
 * Runs the steps of a job. After a step fails, later steps are skipped unless their condition contains
 * `!cancelled()`.
 */
export async function runWorkflowJob(
  { steps }: WorkflowJob,
  runner: LocalRunnerOptions,
): Promise<WorkflowStepResult[]> {
  const results: WorkflowStepResult[] = [];
  for (const step of steps) {
    const failed = results.some(({ exitCode }) => exitCode !== 0);
    if (failed && !step.if?.includes('!cancelled()')) continue;
    const name = step.run ?? step.uses ?? '';
    if (step.run !== undefined) {
      const done = await runShell(step, runner);
      results.push({ step: name, exitCode: done.exitCode ?? 1, output: done.all });
    } else {
      await emulateAction(step, runner);
      results.push({ step: name, exitCode: 0, output: '' });
    }
  }
  return results;
}

function runShell(step: WorkflowStep, runner: LocalRunnerOptions) {
  const outerVariables = /^(CI|GITHUB_.*|FORCE_COLOR|NODE_OPTIONS|npm_.*)$/;
  const inherited = Object.entries(process.env).filter(([name]) => !outerVariables.test(name));
  const env = Object.entries(step.env ?? {}).map(([name, text]) => [name, evaluate(text, runner)]);
  return execa('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', evaluate(step.run!, runner)], {
    cwd: join(runner.workspace, evaluate(step['working-directory'] ?? '.', runner)),
    env: {
      ...Object.fromEntries(inherited),
      CI: 'true',
      GITHUB_ACTIONS: 'true',
      // Step outputs can be discarded, because the workflows only use them in cache keys.
      GITHUB_OUTPUT: '/dev/null',
      PATH: `${dirname(process.execPath)}${delimiter}${process.env['PATH']}`,
      ...runner.env,
      ...Object.fromEntries(env),
    },
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
}

async function emulateAction(
  { uses = '', with: inputs = {} }: WorkflowStep,
  runner: LocalRunnerOptions,
): Promise<void> {
  const action = uses.replace(/@.*/, '');
  const value = (name: string): string => evaluate(String(inputs[name]), runner);
  if (action === 'actions/checkout') await execa('git', ['clone', '-q', runner.repository, runner.workspace]);
  else if (action === 'actions/upload-artifact') {
    const from = join(runner.workspace, value('path'));
    if (existsSync(from)) cpSync(from, join(runner.artifacts, value('name')), { recursive: true });
  } else if (action === 'actions/download-artifact') {
    const to = join(runner.workspace, value('path'));
    mkdirSync(to, { recursive: true });
    for (const artifact of globSync(join(runner.artifacts, value('pattern'))))
      cpSync(artifact, join(to, basename(artifact)), { recursive: true });
  } else if (action !== 'actions/setup-node' && action !== 'actions/cache')
    throw new Error(`this runner does not know ${uses}`);
}

function evaluate(text: string, { values = {} }: LocalRunnerOptions): string {
  return text.replaceAll(/\$\{\{ *([^}]+?) *\}\}/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`this runner does not know \${{ ${name} }}`);
    return value;
  });
}
