/** Runs the example files of the README and the guides. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from './testing/cli.ts';
import {
  createGuideProject,
  editGuideExample,
  extractGuideCommands,
  extractGuideExampleFiles,
  GUIDE_PATHS,
  listDocumentedCommandOutputs,
  splitShellArguments,
} from './testing/guides.ts';
import { readWalkthroughSteps } from './testing/walkthrough.ts';

/** Returns the paths of a guide's example files whose content matches `content`. */
function findExampleFiles(guide: string, content: RegExp): string[] {
  return Object.entries(extractGuideExampleFiles(guide)).flatMap(([name, text]) =>
    content.test(text) ? [`./${name}`] : [],
  );
}

const scenarios = /^(phases|duration):|\bdefineScenario\(/m;
const detectors = /\bdefineDetector\(/;
const withExamples = (content: RegExp): string[] =>
  GUIDE_PATHS.filter((guide) => findExampleFiles(guide, content).length > 0);

test('examples are found', () => {
  expect(withExamples(scenarios)).toEqual([
    'docs/applications.md',
    'docs/ci.md',
    'docs/connections.md',
    'docs/getting-started.md',
    'docs/patterns.md',
    'docs/scenarios.md',
    'docs/reference/lost-writes.md',
    'docs/reference/plugins.md',
  ]);
  expect(withExamples(detectors)).toEqual([
    'README.md',
    'docs/ci.md',
    'docs/detectors.md',
    'docs/getting-started.md',
  ]);
});

/** The scenarios of this guide name the nodes `client` and `server`, which `validate` does not know. */
const APPLICATIONS_GUIDE = 'docs/applications.md';
const validatedGuides = withExamples(scenarios).filter((guide) => guide !== APPLICATIONS_GUIDE);

test(`${APPLICATIONS_GUIDE}: its scenarios are valid for a connection system`, async () => {
  const paths = findExampleFiles(APPLICATIONS_GUIDE, scenarios);
  const list = ['run', ...paths, '--list', '--system', './heartbeat.js', '--simulate'];
  const { exitCode, stdout, stderr } = await flatline(list, { cwd: createGuideProject(APPLICATIONS_GUIDE) });
  expect(stderr).toBe('');
  expect(stdout).toMatch(/half-open[\s\S]*rough-link[\s\S]*minute-outage/);
  expect(exitCode).toBe(0);
});

test.each(validatedGuides)('%s: its scenarios are valid', async (guide) => {
  const paths = findExampleFiles(guide, scenarios);
  // The fleet of the CI guide is too large for a live run.
  const mode = guide === 'docs/ci.md' ? ['--simulate'] : [];
  const { exitCode, stdout, stderr } = await flatline(['validate', ...paths, ...mode, '--no-config'], {
    cwd: createGuideProject(guide),
  });
  expect(stderr).toBe('');
  expect(stdout.match(/^✓/gm)).toHaveLength(paths.length);
  expect(exitCode).toBe(0);
});

test('Getting started has the same detector as the README', () => {
  const { 'workers.ts': workers, 'mine.ts': mine } = extractGuideExampleFiles('README.md');
  expect(extractGuideExampleFiles('docs/getting-started.md')).toMatchObject({
    'workers.ts': workers,
    'mine.ts': mine,
  });
});

/** Applies the first diff of Getting started. */
function fixSharedTimer(cwd: string): void {
  const fix = readWalkthroughSteps('docs/getting-started.md').find((step) => step.kind === 'edit')!;
  editGuideExample(cwd, fix.path, fix.before, fix.after);
}

test('README.md: its gate fails the shared timer, and passes the fix', async () => {
  const cwd = createGuideProject('README.md');
  const gate = [...splitShellArguments(extractGuideCommands('README.md')[0]!), '--simulate', '1m'];
  const args = [...gate, ...JSON_REPORTER_ONLY_FLAGS, ...SINGLE_JOB_FLAGS];
  expect((await flatline(args, { cwd })).exitCode).toBe(1);
  fixSharedTimer(cwd);
  expect((await flatline(args, { cwd })).exitCode).toBe(0);
});

const checkedGuides = withExamples(detectors).filter((guide) => guide !== 'docs/getting-started.md');

test.each(checkedGuides)('%s: its detectors follow the contract', async (guide) => {
  const paths = findExampleFiles(guide, detectors);
  const cwd = createGuideProject(guide);
  if (guide === 'README.md') fixSharedTimer(cwd);
  const { exitCode, stdout } = await flatline(['detectors', 'check', ...paths], { cwd });
  expect(stdout).not.toContain('✗');
  expect(exitCode).toBe(0);
});

test.each(listDocumentedCommandOutputs(/^(validate|explain) /))(
  '%s: flatline %s prints what it says',
  async (guide, command, output) => {
    const { stdout } = await flatline(splitShellArguments(command), { cwd: createGuideProject(guide) });
    expect(stdout).toBe(output);
  },
);

test('docs/reference/plugins.md: its reporter writes a file', async () => {
  const cwd = createGuideProject('docs/reference/plugins.md');
  const run = ['run', 'crash', '--simulate', '1m', '-d', 'fixed', '--reporter', './slack.ts'];
  expect((await flatline(run, { cwd })).exitCode).toBe(0);
  expect(readFileSync(join(cwd, '.flatline/latest/slack.json'), 'utf8')).toBe(
    '{"text":"fixed had no false positives in 1 link-minute (simulated, heartbeat every 100 ms)."}',
  );
});

test('docs/reference/running.md: its projects can run', async () => {
  const cwd = createGuideProject('docs/reference/running.md');
  mkdirSync(join(cwd, 'traces'));
  const trace = ['trace', 'generate', '--model', 'wan', '--count', '5000', '-o', 'traces/wan.fltrace'];
  expect((await flatline(trace, { cwd })).stderr).not.toContain('error');
  const { exitCode, stdout, stderr } = await flatline(['run', '--list'], { cwd });
  expect(stderr).toBe('');
  expect(stdout).toMatch(/^simulated › crash .*\n[\s\S]*^real › crash .*\n[\s\S]*^wan › /m);
  expect(exitCode).toBe(0);
});

describe('commands', () => {
  const used = Map.groupBy(
    GUIDE_PATHS.flatMap((guide) => extractGuideCommands(guide).map((command) => ({ guide, command }))),
    ({ command }) => /^(?:(?:trace|detectors) )?[\w-]+/.exec(command)![0],
  );
  test.each([...used])('flatline %s has the options that guides use', async (name, uses) => {
    const { stdout, exitCode } = await flatline([...name.split(' '), '--help']);
    expect(exitCode).toBe(0);
    const options = new Set(stdout.match(/(?<=^ {2}(?:-\w, )?)--?[\w-]+/gm));
    const unknown = uses.filter(({ command }) =>
      [...command.matchAll(/(?<= )--[\w-]+/g)].some(([option]) => !options.has(option)),
    );
    expect(unknown).toEqual([]);
  });
});
