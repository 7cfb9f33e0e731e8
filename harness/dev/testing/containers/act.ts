/** Runs workflows under act (https://github.com/nektos/act), with stand-ins for GitHub's own actions. */
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createTestFolder, writeTestFiles } from '../projects.ts';
import type { CommandResult, DockerEngine } from './engine.ts';
import { RUNNER_IMAGE } from './stand-ins.ts';

interface JobResult extends CommandResult {
  readonly summary: string;
  /** The uploaded files, each below the name of its artifact. */
  readonly artifacts: readonly string[];
}

interface LogEntry {
  readonly msg: string;
  readonly command?: string;
  readonly content?: string;
}

/** act itself stands in for actions/checkout. */
const STAND_IN_ACTIONS = {
  'setup-node@v7/action.yml': defineAction('true'),
  'cache@v6/action.yml': defineAction('true'),
  'cache@v6/save/action.yml': defineAction('cp -a "$PATHS" "/cache/$KEY"'),
  'cache@v6/restore/action.yml': defineAction(`
    test -e "/cache/$KEY" || exit 0
    cp -a "/cache/$KEY" "$PATHS"
    echo cache-hit=true >> "$GITHUB_OUTPUT"`),
  'upload-artifact@v7/action.yml': defineAction(`
    mkdir "/artifacts/$NAME"
    for path in $PATHS; do test ! -e "$path" || cp -r "$path" "/artifacts/$NAME"; done`),
};

function defineAction(run: string): object {
  const expression = (name: string): string => `\${{ ${name} }}`;
  const env = {
    NAME: expression('inputs.name'),
    PATHS: expression('inputs.path'),
    KEY: expression('inputs.key'),
  };
  return {
    inputs: { name: {}, path: {}, key: {} },
    outputs: { 'cache-hit': { value: expression('steps.main.outputs.cache-hit') } },
    runs: { using: 'composite', steps: [{ id: 'main', shell: 'bash', run, env }] },
  };
}

/**
 * Runs the workflows of a repository for a push. The jobs of one engine share a cache.
 * @param actions further actions, each as `owner/name@ref=directory`
 */
export async function runUnderAct(
  engine: DockerEngine,
  repository: string,
  actions: readonly string[] = [],
): Promise<JobResult> {
  const standIns = createTestFolder();
  writeTestFiles(standIns, STAND_IN_ACTIONS);
  const artifacts = createTestFolder();
  const cache = join(engine.folder, 'action-cache');
  mkdirSync(cache, { recursive: true });
  const local = [
    ...actions,
    ...readdirSync(standIns).map((name) => `actions/${name}=${join(standIns, name)}`),
  ];
  const flags = [
    `--directory=${repository}`,
    `--platform=ubuntu-latest=${RUNNER_IMAGE}`,
    `--container-options=--volume ${artifacts}:/artifacts --volume ${cache}:/cache`,
    '--container-daemon-socket=-',
    '--pull=false',
    '--no-cache-server',
    '--rm',
    '--json',
    ...local.map((action) => `--local-repository=${action}`),
  ];
  const { exitCode, output } = await engine.run(['act', 'push', ...flags], {
    ACT_DISABLE_VERSION_CHECK: '1',
  });
  const log = output
    .split('\n')
    .map((line): LogEntry => (line.startsWith('{') ? JSON.parse(line) : { msg: line }));
  return {
    exitCode,
    output: log.map(({ msg }) => msg.trimEnd()).join('\n'),
    summary: log.flatMap(({ command, content }) => (command === 'summary' ? content : [])).join('\n'),
    artifacts: readdirSync(artifacts, { recursive: true, encoding: 'utf8' }),
  };
}
