/** Follows one real failure through every format, and through `flatline explain`. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { writeTestFiles } from '../../dev/testing/projects.ts';

const MARKUP = '<img src=x> ``` ::error::forged';
const HOSTILE = `${MARKUP} \\x1b[31m\\0\\uffff redis://me:hunter22@db`;

/** Reports a timeout, but leaves the socket open, so that the client never connects again. */
const SUBJECT = `import { once } from 'node:events';
import { connect, createServer } from 'node:net';
export const settings = { interval: 500, timeout: 1000 };
const hostile = '${HOSTILE}';
export async function server(context) {
  await once(createServer((socket) => watch(socket, context)).listen(context.port, context.host), 'listening');
}
export function client(context) {
  // ${MARKUP} \x1b[31m redis://me:hunter22@db
  watch(connect(context.port, context.host), context);
}
function watch(socket, { up, down }) {
  socket.write('hello');
  socket.once('data', () => up(socket));
  socket.on('error', () => {});
  setInterval(() => socket.write('beat'), 500);
  const deadline = setTimeout(() => {
    console.log(hostile);
    down(socket, hostile);
  }, 1500);
  socket.on('data', () => deadline.refresh());
}
`;

const cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
const readReport = (name: string): string => readFileSync(join(cwd, '.flatline', 'latest', name), 'utf8');
let printed: string;

beforeAll(async () => {
  writeTestFiles(cwd, { 'it.mjs': SUBJECT });
  const reporters = ['--reporter', 'terminal,html,markdown,junit,github'];
  const run = await flatline(
    ['run', 'idle', 'reconnect', '--system', './it.mjs', '--simulate', ...reporters],
    { cwd },
  );
  expect(run.exitCode).toBe(1);
  printed = run.stdout;
});

afterAll(() => rmSync(cwd, { recursive: true, force: true }));

test('a log line, a reason and a source line stay text, without their password', async () => {
  const { stdout: explained } = await flatline(['explain', 'latest'], { cwd });
  const pages = ['report.html', 'timeline.html', 'junit.xml'].map(readReport);
  const markdown = readReport('summary.md');
  for (const text of [printed, explained, markdown, ...pages]) {
    expect(text).toContain('forged');
    expect(['hunter22', '\x1b', '\0'].filter((part) => text.includes(part))).toEqual([]);
  }
  expect(pages.filter((page) => page.includes('<img'))).toEqual([]);
  expect(pages[0]).toMatch(/log: &#60;img/);
  expect(pages[0]).toMatch(/DOWN #1 &#34;&#60;img/);
  expect(pages[0]).toMatch(/\/\/ &#60;img/);
  expect(readReport('junit.xml')).not.toContain('\uffff');
  const prose = markdown.replace(/^(`{3,})text\n.*?\n\1$/gms, '');
  expect(prose).not.toMatch(/(?<!\\)<img|^```/m);
  expect(`${printed}\n${explained}`.match(/^\s*::\w+(?: \w+=[\w.]+)?/gm)).toEqual([
    '::error file=it.mjs',
    '::notice title=flatline',
  ]);
});

test('the page has the entry that accepts all failures', () => {
  expect(readReport('report.html')).toMatch(/to accept all.{0,40}--known-failures (?:&#34;)?client:/);
});

test('the overhead of simulated programs has traffic, but no CPU time or memory', () => {
  expect(printed).toMatch(/^overhead per node +\d+ B\/s on the wire in idle$/m);
  expect(readReport('report.html')).not.toContain('<td data-head="peak memory">');
});

test('explain shows a trial that passed, and adds it to the JSON', async () => {
  const args = ['explain', 'latest', '--scenario', 'idle', '--trial', '1', '-d', 'it'];
  const { stdout } = await flatline(args, { cwd });
  expect(stdout).toMatch(/^Timeline of idle › it, simulated trial 1\n.*connects #1 -+>/s);
  expect(readReport('timeline.html')).toContain('<h1>Timeline of idle › it, simulated trial 1</h1>');
  expect(JSON.parse((await flatline([...args, '--json'], { cwd })).stdout)).toMatchObject({
    recording: 'latest',
    setting: { title: expect.any(String) },
    timelines: {
      kind: 'trial',
      scenario: 'idle',
      row: 'it',
      trial: 1,
      timeline: { columns: ['client', 'server'] },
    },
  });
});

test('explain rejects a trial that the run does not have', async () => {
  const { exitCode, stderr } = await flatline(['explain', 'latest', '--scenario', 'idle', '--trial', '2'], {
    cwd,
  });
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('[invalid-value]')]);
});
