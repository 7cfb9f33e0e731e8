import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { withLoadingScope } from '../../../base/util/loading/loading-scope.ts';
import { resolveRealSystems } from '../../../candidates/programs/real-systems.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../../dev/testing/processes.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { selectRole } from '../../../run/programs/connection/role-definition.ts';
import { getTestedSystem } from '../../../run/programs/connection/tested-system.ts';
import { getDefaultSettingValues } from '../model/define.ts';
import { loadSystem } from '../model/load.ts';
import { hasModel } from '../model/missing.ts';
import { parseSystemSpec } from '../model/parse-spec.ts';
import { loadSystemWithCurrentValues } from '../settings/current.ts';
import { formatSettingValue } from '../settings/value.ts';

const VALID_EXPORTS = {
  settings: "{ interval: 2000, timeout: 500, retries: 3, careful: true, path: '/chat' }",
  server: '({ port, up }) => up(port)',
  client: '({ port, up }) => up(port)',
};

/** Writes `chat.mjs` with valid exports, apart from `changes`, and returns its directory. */
function writeSystem(changes = {}, preamble = '') {
  const folder = createTestFolder();
  const lines = Object.entries({ ...VALID_EXPORTS, ...changes })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `export const ${name} = ${value};`);
  writeTestFiles(folder, { 'chat.mjs': [preamble, ...lines].join('\n') });
  return folder;
}

test('loads settings, server and client as a system without a model', async () => {
  const { name, system } = await loadSystem('./chat.mjs', writeSystem());
  const role = { kind: 'function', capabilities: ['stall', 'wall-clock', 'traffic'] };
  expect([name, system.title, hasModel(system)]).toEqual(['chat', 'chat', false]);
  expect(getDefaultSettingValues(system)).toEqual({ interval: 2000, timeout: 500, retries: 3, careful: 1 });
  expect(system.connection).toEqual({
    watchers: ['server', 'client'],
    clients: 1,
    roles: { server: role, client: role },
    stringSettings: ['path'],
  });
});

test('interval and timeout may be durations, which the roles receive as milliseconds', async () => {
  const settings = { interval: '30s', timeout: '50ms' };
  const { system } = await loadSystem('./chat.mjs', writeSystem({ settings: JSON.stringify(settings) }));
  expect(getDefaultSettingValues(system)).toEqual({ interval: 30_000, timeout: 50 });
  expect(system.connection!.slips).toBeUndefined();
  const role = selectRole({ settings }, { file: 'chat.mjs', role: 'client', settings: {} });
  expect(role.settings).toEqual({ interval: 30_000, timeout: 50 });
});

test.each([
  [{ settings: '{ interval: 30, timeout: 10 }' }, '', [/interval: '30s', timeout: '10s'/]],
  [{ settings: '{ interval: 30, timeout: 2000 }' }, ':interval=30ms', []],
  [{ watcher: "['client']", Clients: '3' }, '', [/"Clients" .* "clients"/, /"watcher" .* "watchers"/]],
  [{ watch: '() => {}', clientId: '1', matchers: '[/a/]', port: '80' }, '', []],
])('run warns of the slips in %j', async (changes, overrides, expected) => {
  const args = ['run', 'silent', '--simulate', '--list', '--system', `./chat.mjs${overrides}`];
  const { stderr, exitCode } = await flatline(args, { cwd: writeSystem(changes) });
  expect(exitCode).toBe(0);
  expect(stderr.match(/^warning: chat\.mjs: .*/gm) ?? []).toEqual(
    expected.map((text) => expect.stringMatching(text)),
  );
});

test('reads watchers, the number of clients, and commands', async () => {
  const folder = writeSystem({ watchers: "['client']", clients: '3', server: "{ command: 'redis-server' }" });
  expect((await loadSystem('./chat.mjs', folder)).system.connection).toMatchObject({
    watchers: ['client'],
    clients: 3,
    roles: { server: { kind: 'command', capabilities: ['stall', 'wall-clock'] } },
  });
});

test.each([
  ['chat.cjs', 'module.exports = { settings: { interval: 7, timeout: 9 }, server() {}, client() {} };'],
  ['chat.mjs', 'export default { settings: { interval: 7, timeout: 9 }, server() {}, client() {} };'],
])('loads %s, which exports one object', async (file, text) => {
  const folder = createTestFolder();
  writeTestFiles(folder, { [file]: text });
  const { system } = await loadSystem(`./${file}`, folder);
  expect(getDefaultSettingValues(system)).toEqual({ interval: 7, timeout: 9 });
});

/** Loads `chat.mjs` with a settings file. */
function loadWithSettings(name: string, text: string) {
  const folder = writeSystem();
  writeTestFiles(folder, { [name]: text });
  return loadSystemWithCurrentValues('./chat.mjs', join(folder, name), { folder });
}

test('a time without a unit in a settings file is in milliseconds', async () => {
  const { today } = await loadWithSettings('s.json', '{"timeout":4000}');
  expect(today).toMatchObject({ interval: 2000, timeout: 4000 });
});

test('the fix for an unclear setting names the file of the system', async () => {
  await expect(loadWithSettings('s.yaml', 'timeout: $TIMEOUT')).rejects.toMatchObject({
    fix: 'pass the effective value, as in --system ./chat.mjs:timeout=0.5s',
  });
});

test('Infinity survives JSON, as a default and as a value, and options need no times', async () => {
  const folder = writeSystem({ settings: '{ retries: 3, queue: Infinity }' });
  const { system, values } = await parseSystemSpec('./chat.mjs:retries=Infinity,queue=5', folder);
  expect(system.connection!.setup!.questions!.lacksSettings).toBe(true);
  const stored = JSON.parse(JSON.stringify({ ...values, interval: 100, timeout: 200 }));
  const exports = { settings: { retries: 3, queue: Infinity } };
  const role = selectRole(exports, { file: 'chat.mjs', role: 'client', settings: stored });
  expect(role.settings).toEqual({ interval: 100, timeout: 200, retries: Infinity, queue: 5 });
  await expect(parseSystemSpec('./chat.mjs:timeout=Infinity', folder)).rejects.toMatchObject({
    code: 'invalid-value',
  });
});

test('overrides durations, numbers and booleans', async () => {
  const folder = writeSystem();
  const { system, values } = await parseSystemSpec('./chat.mjs:timeout=1.5s,retries=5,careful=false', folder);
  expect(values).toEqual({ timeout: 1500, retries: 5, careful: 0 });
  expect(formatSettingValue(system.settings.careful, values.careful)).toBe('false');
  await expect(parseSystemSpec('./chat.mjs:careful=2', folder)).rejects.toMatchObject({
    code: 'invalid-value',
  });
});

test('a sweep of strings reaches the roles as written', async () => {
  const written = ['./chat.mjs:path=007|/me@1:2?a=b,retries=5'];
  const { candidates } = await resolveRealSystems({ written, folder: writeSystem(), where: 'flag --system' });
  expect(candidates[0].label).toBe('chat retries=5 path=007');
  const exports = { settings: { interval: 2000, timeout: 500, path: '/chat' } };
  const roles = candidates.map((row) => selectRole(exports, { ...getTestedSystem(row), role: 'client' }));
  expect(roles.map(({ settings }) => settings.path)).toEqual(['007', '/me@1:2?a=b']);
});

test('runs the module in another process, which then ends', async () => {
  const preamble = `import { writeFileSync } from 'node:fs';
    writeFileSync(new URL('pid', import.meta.url), String(process.pid));
    process.send('ready');
    setInterval(() => console.log('still here'), 10);`;
  const folder = writeSystem({}, preamble);
  await withLoadingScope(() => loadSystem('./chat.mjs', folder));
  const pid = Number(readFileSync(join(folder, 'pid'), 'utf8'));
  expect(pid).not.toBe(process.pid);
  expect(await findSurvivingProcesses([{ pid, command: 'reader' }])).toEqual([]);
});

test('a module that blocks while it loads ends when the harness is killed', async () => {
  const folder = writeSystem({}, "import { execSync } from 'node:child_process'; execSync('sleep 600');");
  writeTestFiles(folder, {
    'harness.mjs': `import { loadSystem } from '${new URL('../model/load.ts', import.meta.url)}';
      import { withLoadingScope } from '${new URL('../../../base/util/loading/loading-scope.ts', import.meta.url)}';
      await withLoadingScope(() => loadSystem('./chat.mjs', import.meta.dirname));`,
  });
  const harness = execaNode(join(folder, 'harness.mjs'), { reject: false });
  const listProcesses = () => listDescendantProcesses(harness.pid);
  await expect.poll(listProcesses).toContainEqual(expect.objectContaining({ command: 'sleep 600' }));
  const processes = await listProcesses();
  harness.kill('SIGKILL');
  expect(await findSurvivingProcesses(processes, 60_000)).toEqual([]);
});

test.each([
  [{ settings: undefined, client: '(context, settings) => {}' }, 'export const settings'],
  [{ client: undefined, clinet: '() => {}' }, 'did you mean "client"'],
  [{ server: undefined, client: undefined }, 'no server, no client'],
  [{ settings: "{ interval: '2', timeout: 500 }" }, 'settings.interval'],
  [{ settings: '{ interval: 2000, timeout: 0 }' }, 'settings.timeout'],
  [{ watchers: "['client', 'broker']" }, 'watchers'],
  [{ watchers: "'client'" }, 'watchers'],
  [{ clients: '0' }, 'clients'],
  [{ server: "'node server.js'" }, 'server must be'],
  [{ server: "{ command: 'broker' }" }, 'server.up'],
  [{ client: '{ up: /a/, down: /b/ }' }, 'client.command'],
  [{ client: "{ command: 'chat', up: /a/, down: 'b' }" }, 'client.down'],
])('rejects %o', async (changes, part) => {
  await expect(loadSystem('./chat.mjs', writeSystem(changes))).rejects.toMatchObject({
    code: 'invalid-file',
    message: expect.stringContaining(part),
  });
});

test.each([
  ["throw new Error('no token');", { where: expect.stringMatching(/chat\.mjs:1:7$/) }],
  ["import 'not-installed';", { fix: expect.stringContaining('npm install not-installed') }],
  ['process.exit(0);', { message: expect.stringContaining('ended the process') }],
])('explains why a module that starts with %s does not load', async (preamble, details) => {
  await expect(loadSystem('./chat.mjs', writeSystem({}, preamble))).rejects.toMatchObject({
    code: 'invalid-file',
    ...details,
  });
});
