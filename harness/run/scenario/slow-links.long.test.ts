/** `reset-backlog`, `slow-handshake` and the load of a search find their bugs, and pass correct clients. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildFailureBlock } from '../../../reports/programs/sections/failures.ts';
import type { Result } from '../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { writeTestConfigFile, writeTestFiles } from '../../dev/testing/projects.ts';

const SUBJECT = readFileSync(new URL('../../dev/testing/subjects/backpressure.js', import.meta.url), 'utf8');
const OFFER = 'context.offer({ reconnect: () => socket.destroy() });';
const PROJECTS = [
  { name: 'healthy', system: './feed.mjs', scenarios: ['reset-backlog', 'slow-handshake'] },
  { name: 'short', system: './feed.mjs:interval=200ms,timeout=200ms', scenarios: ['slow-handshake'] },
  { name: 'patient', system: './patient.mjs:retryDelay=400000', scenarios: ['slow-handshake'] },
  { name: 'hasty', system: './feed.mjs:handshakeLimit=400', scenarios: ['slow-handshake'] },
  { name: 'stuck', system: './feed.mjs:forgetsSends=true', scenarios: ['reset-backlog'] },
  { name: 'silent', system: './third.mjs:forgetsSendsIfSilent=true', scenarios: ['reset-backlog'] },
  { name: 'called', system: './offers.mjs:forgetsSends=true', scenarios: ['./calls.yaml'] },
  { name: 'search', system: './other.mjs:forgetsSends=true', scenarios: ['./search.yaml'] },
  { name: 'mute', system: './mute.mjs', scenarios: ['./load.yaml'] },
];

const cwd = mkdtempSync(join(tmpdir(), 'flatline-slow-links-'));
let result: Result;

beforeAll(async () => {
  writeTestFiles(cwd, {
    'feed.mjs': SUBJECT,
    'other.mjs': SUBJECT,
    'third.mjs': SUBJECT,
    'patient.mjs': `${SUBJECT}export const recoveryLimit = '7m';`,
    'mute.mjs': SUBJECT.replace('up(socket, send)', 'up(socket)'),
    'offers.mjs': SUBJECT.replace('  watch(socket, context, options);\n}', `  ${OFFER}\n$&`),
    'calls.yaml': { chaos: { aim: 'call' }, trials: 2 },
    'search.yaml': { chaos: { kinds: ['reset', 'traffic', 'bandwidth'] }, trials: 12 },
    'load.yaml': { chaos: { kinds: ['traffic'] }, trials: 1 },
  });
  writeTestConfigFile(cwd, { projects: PROJECTS });
  await flatline(['run', '--simulate', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS], {
    cwd,
  });
  result = readLatestResult(cwd);
});
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const listScenarios = (name: string) => result.scenarios.filter(({ project }) => project === name);

function findFailure(project: string) {
  const [{ id }] = listScenarios(project);
  return result.failures.find(({ checks }) => checks.some(({ scenario }) => scenario === id));
}

test.each(['healthy', 'short', 'patient'])('the %s client passes', (project) => {
  const verdicts = listScenarios(project).flatMap(({ checks }) => checks.map(({ verdict }) => verdict));
  expect(new Set(verdicts)).toEqual(new Set(['pass']));
});

test('sends that are rejected with their connection have settled', () => {
  const { heldRules } = listScenarios('healthy').find(({ name }) => name === 'reset-backlog');
  expect(heldRules.map(({ name }) => name)).toEqual(expect.arrayContaining(['send-settles', 'no-crash']));
});

test('a handshake limit of 400 ms gets a warning', () => {
  const { level, diagnosis, location } = findFailure('hasty');
  expect([level, diagnosis.rule]).toEqual(['warn', 'handshake-limit-too-short']);
  expect(SUBJECT.split('\n')[location.line - 1]).toContain('const limit = setTimeout(');
});

test('that warning shows its fix', () => {
  const failure = findFailure('hasty');
  expect(buildFailureBlock(result, failure)).toMatchObject({
    blocks: [{ facts: expect.arrayContaining([['fix', failure.diagnosis.fix]]) }],
  });
});

test.each(['stuck', 'silent', 'called'])('a send that waits for drain for ever fails: %s', (project) => {
  expect(findFailure(project)).toMatchObject({
    level: 'fail',
    symptom: { defect: 'unsettled-send' },
    diagnosis: { rule: 'send-outlives-connection' },
  });
});

test('a search finds that send, and its shrunk file fails again', async () => {
  const { rule, yaml } = result.shrunk[findFailure('search').shrunk];
  expect(rule).toBe('send-settles');
  expect(yaml.match(/fault: reset/g)).toHaveLength(1);
  writeTestFiles(cwd, { 'shrunk.yaml': yaml });
  const args = ['run', './shrunk.yaml', '--no-config', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  expect((await flatline(args, { cwd })).exitCode).toBe(1);
  expect(readLatestResult(cwd).failures[0].diagnosis.rule).toBe('send-outlives-connection');
});

test('drawn traffic does not skip a file that has no send function', () => {
  expect(listScenarios('mute')).toMatchObject([{ state: 'complete', invalid: [] }]);
});
