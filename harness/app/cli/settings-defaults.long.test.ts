import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatRunHeadline } from '../../../reports/findings/index.ts';
import { resolveRealSystems } from '../../candidates/programs/real-systems.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { buildKubeletProbeSeries, formatPrometheusApiResponse } from '../../dev/testing/metrics.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { describeScenarioPatterns } from '../../judge/scoring/totals/row-pattern.ts';
import { runFromOptions } from '../api/run.ts';

const FILES = {
  'none.yaml': 'livenessProbe:\n  httpGet: { path: /up }\n',
  'unread.tf': 'liveness_probe {\n  interval_seconds = 30\n}\n',
  'partial.yaml': 'livenessProbe:\n  timeoutSeconds: 5\n  checkEvery: 30\n',
  'etcd.env': 'ETCD_HEARTBEAT=500\n',
  'etcd.log': '2026-01-05T10:00:00Z raft.node: 2a lost leader 91 at term 5\n',
  'answer.json': formatPrometheusApiResponse(
    buildKubeletProbeSeries({ answers: Array.from({ length: 8640 }, () => 20), every: 360 }),
  ),
};
const LIVENESS = ['--system', 'kubernetes:liveness'];
const NOTICE = /^.*using the defaults/;

function project(): string {
  const cwd = createTestFolder();
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  return cwd;
}

test.each([
  [['tune']],
  [['tune', 'watch/day.fltrace']],
  [['tune', '--prometheus', 'answer.json']],
  [['explain', 'watch/day.fltrace']],
  [['letter', 'watch']],
])('%j never uses defaults silently', async (command) => {
  const cwd = project();
  mkdirSync(join(cwd, 'watch'));
  await flatline(['trace', 'generate', '--interval', '1s', '--for', '1h', '-o', 'watch/day.fltrace'], {
    cwd,
  });
  const ask = (...flags: string[]) => flatline([...command, ...LIVENESS, '--settings', ...flags], { cwd });

  expect((await ask('none.yaml')).stdout).toMatch(NOTICE);

  const refused = await ask('unread.tf');
  expect(refused).toMatchObject({ exitCode: 64, stdout: '' });
  expect(refused.stderr).toMatch(/unread\.tf:2.*--use-defaults/s);
  expect((await ask('unread.tf', '--use-defaults')).stdout).toMatch(NOTICE);

  expect((await ask('partial.yaml')).stderr).toMatch(/partial\.yaml:3.*--ignore-unread/s);
  const accepted = await ask('partial.yaml', '--ignore-unread');
  expect(accepted.exitCode).not.toBe(64);
  expect(accepted.stdout).not.toContain('using the defaults');
  expect(accepted.stdout + accepted.stderr).toContain('partial.yaml:3');
});

test('the answer about a log says that it uses the defaults', async () => {
  const args = ['tune', 'etcd.log', '--system', 'etcd', '--settings', 'etcd.env', '--use-defaults'];
  expect((await flatline(args, { cwd: project() })).stdout).toMatch(NOTICE);
});

test.each([
  [['watch', 'etcd.log']],
  [['run', 'crash', '--list']],
  [['outage', '--write', 'exit 0', '--break', 'exit 0']],
])('%j refuses before it starts anything', async (command) => {
  const args = [...command, '--system', 'etcd', '--settings', 'etcd.env'];
  const { exitCode, stderr } = await flatline(args, { cwd: project() });
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/etcd\.env:1.*--use-defaults/s);
});

test('run takes --use-defaults', async () => {
  const args = ['run', 'crash', '--list', '--system', 'etcd', '--settings', 'etcd.env', '--use-defaults'];
  expect(await flatline(args, { cwd: project() })).toMatchObject({ exitCode: 0 });
});

test('run() refuses too', async () => {
  const running = runFromOptions({
    scenario: 'crash',
    system: 'etcd',
    settings: join(project(), 'etcd.env'),
  });
  await expect(running).rejects.toMatchObject({ details: { code: 'unread-input' } });
});

test('the first line of an outage report says that it uses the defaults', async () => {
  const measure = ['outage', '--write', 'exit 0', '--break', 'exit 0', '--times', '1', '--calm', '200ms'];
  const flags = [
    '--ok',
    '.*',
    '--limit',
    '2s',
    '--system',
    'etcd',
    '--settings',
    'etcd.env',
    '--use-defaults',
  ];
  expect((await flatline([...measure, ...flags], { cwd: project() })).stdout).toMatch(NOTICE);
});

test('the headline of a run says that a real system used the defaults', async () => {
  const folder = project();
  const wanted = { written: ['etcd'], settings: join(folder, 'etcd.env'), folder, where: 'test' };
  const { candidates } = await resolveRealSystems(wanted, { useDefaults: true });
  const stored = describeScenarioPatterns({ heartbeat: { pattern: [] } }, candidates);
  const { json } = await runFromOptions({
    scenario: 'crash',
    detectors: ['fixed'],
    simulate: true,
    trials: 1,
  });
  const scenarios = json.scenarios.map((scenario) => ({ ...scenario, ...stored }));
  expect(formatRunHeadline({ ...json, scenarios })).toBe(
    `No settings read: using the defaults. ${formatRunHeadline(json)}`,
  );
});
