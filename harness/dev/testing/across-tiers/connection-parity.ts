/** Runs one table of cases in all three modes, and demands the same verdicts and the same events. */

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkSandboxSupport } from '../../../run/programs/real/sandbox-problem.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS, spawnFlatline } from '../cli.ts';
import { PARITY_CASES, type ParityCase, type ParityOutcome } from '../parity-cases.ts';
import { createTestFolder } from '../projects.ts';

const FLAGS_BY_MODE = {
  simulated: ['--simulate', ...SINGLE_JOB_FLAGS],
  live: [],
  kernel: ['--kernel-network'],
};
const lacksNamespaces = (await checkSandboxSupport()) !== undefined;
const SUBJECT = new URL('../subjects/logged-heartbeat.js', import.meta.url);

type Mode = keyof typeof FLAGS_BY_MODE;
type ParityRun = Awaited<ReturnType<typeof runCases>>;

function getExpected({ expected }: ParityCase, mode: Mode): ParityOutcome {
  return expected.kind === 'same' ? expected.outcome : expected[mode];
}

async function runCases(cwd: string, cases: readonly ParityCase[], mode: Mode) {
  copyFileSync(SUBJECT, join(cwd, 'subject.mjs'));
  const projects = cases.map(({ name, scenario, settings }) => {
    // The faults begin halfway between two beats.
    const fields = { description: name, stretch: false, warmup: '625ms', trials: 1, ...scenario };
    writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify(fields));
    return { name, system: `./subject.mjs${settings && `:${settings}`}`, scenarios: [`./${name}.yaml`] };
  });
  writeFileSync(join(cwd, 'flatline.config.mjs'), `export default ${JSON.stringify({ projects })};`);
  const flags = [
    '--config',
    'flatline.config.mjs',
    '--keep-logs',
    '--out',
    'out',
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const { exitCode, stderr } = await spawnFlatline(['run', ...flags, ...FLAGS_BY_MODE[mode]], { cwd });
  return { cwd, exitCode, stderr };
}

function readOutcome({ cwd, stderr }: ParityRun, name: string) {
  const { id, checks, invalid } = readLatestResult(cwd).scenarios.find(({ project }) => project === name)!;
  expect(invalid, stderr).toEqual([]);
  const crash = checks.find(({ rule }) => rule?.name === 'no-crash');
  const [, node, message] = /the (\w+) crashed at \S+: (.*)/.exec(crash?.why ?? '') ?? [];
  if (crash) return { verdict: 'crash', node, message };
  const readEvents = (node: string) => {
    const lines = readFileSync(join(cwd, 'out', 'latest', 'traces', `${id}.1`, `${node}.log`), 'utf8').split(
      '\n',
    );
    return lines.filter((line, i) => line !== '' && line !== lines[i - 1]).join(', ');
  };
  const verdict = checks.map((check) => check.verdict).find((found) => found !== 'pass') ?? 'pass';
  return { verdict, server: readEvents('server'), client: readEvents('client') };
}

export function defineParityTests(mode: Mode, cases: readonly ParityCase[] = PARITY_CASES): void {
  describe.skipIf(mode === 'kernel' && lacksNamespaces)(mode, () => defineTests(mode, cases));
}

function defineTests(mode: Mode, cases: readonly ParityCase[]): void {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-parity-'));
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));
  // An error ends its run, so each such case has a run of its own.
  const { alone = [], together = [] } = Object.groupBy(cases, (row) =>
    getExpected(row, mode).verdict === 'error' ? 'alone' : 'together',
  );
  let run: ParityRun;
  beforeAll(async () => {
    run = await runCases(cwd, together, mode);
    expect(run.exitCode, run.stderr).toBe(1);
  });

  test.each(together)('$name', (row) => {
    expect(readOutcome(run, row.name)).toEqual(getExpected(row, mode));
  });

  test.each(alone)('$name', async (row) => {
    const { exitCode, stderr } = await runCases(createTestFolder(), [row], mode);
    const { message } = getExpected(row, mode) as Extract<ParityOutcome, { verdict: 'error' }>;
    expect(stderr.replace(/\s+/g, ' ')).toContain(message);
    expect(exitCode).toBe(64);
  });

  if (!cases.some(({ name }) => name === 'keepalive')) return;

  test('says that the kernel detected a silence wherever TCP keepalive works', () => {
    const warned = readLatestResult(run.cwd).scenarios.filter(({ warnings }) =>
      warnings.some(({ id }) => id === 'kernel-timeout'),
    );
    expect(warned.map(({ project }) => project)).toEqual(mode === 'live' ? [] : ['keepalive']);
  });

  test('only a live failure of a program with TCP keepalive says that the proxy hides it', () => {
    const explained = readLatestResult(run.cwd).scenarios.filter(({ checks }) =>
      checks.some(({ why }) => why?.includes('TCP keepalive')),
    );
    const isVisible = mode === 'live' && process.platform === 'linux';
    expect(explained.map(({ project }) => project)).toEqual(isVisible ? ['keepalive'] : []);
  });
}
