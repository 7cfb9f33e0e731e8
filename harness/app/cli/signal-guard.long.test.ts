/** Tests signals that arrive while the main thread is blocked in a run, which has results to save. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

/** Runs a scenario, and calls `beforeReport` where it loads the HTML reporter. */
async function runWithSlowReport(beforeReport: string) {
  const cwd = createTestFolder();
  // Code in one of flatline's dependencies counts as its own.
  const preload = 'node_modules/piscina/slow.mjs';
  writeTestFiles(cwd, {
    [preload]: `import { registerHooks } from 'node:module';
    function compute(ms) {
      const end = performance.now() + ms;
      while (performance.now() < end);
    }
    const send = (signal) => process.kill(process.pid, signal);
    registerHooks({ load(url, context, next) {
      if (url.endsWith('/reports/html/index.ts')) { ${beforeReport} }
      return next(url, context);
    } });`,
  });
  const env = { NODE_OPTIONS: `--import=${pathToFileURL(join(cwd, preload))}` };
  const args = ['run', 'crash', '-d', 'fixed', '--simulate', '--reporter', 'html', '-o', 'out'];
  const { exitCode, stderr } = await spawnFlatline(args, { cwd, env, timeout: 60_000 });
  const errors = String(stderr).match(/^error.*/gm) ?? [];
  return { exitCode, errors, hasReport: existsSync(join(cwd, 'out', 'latest', 'report.html')) };
}

test.each([
  ['a report that takes seconds', `send('SIGTERM'); compute(4000);`],
  ['a slow exit after the report', `send('SIGTERM'); process.once('beforeExit', () => compute(2500));`],
])('one signal does not cut short %s', async (_, beforeReport) => {
  expect(await runWithSlowReport(beforeReport)).toEqual({ exitCode: 130, errors: [], hasReport: true });
});

test('a second Ctrl-C ends a report that would never finish', async () => {
  expect(await runWithSlowReport(`send('SIGINT'); compute(300); send('SIGINT'); compute(Infinity);`)).toEqual(
    {
      exitCode: 130,
      errors: ['error: interrupted before a result was available [interrupted]'],
      hasReport: false,
    },
  );
});

test.each(['blocking.mjs', 'node_modules/blocking/index.mjs'])(
  'one signal ends a run that a detector in %s blocks',
  async (file) => {
    const cwd = createTestFolder();
    writeTestFiles(cwd, {
      [file]: `import { existsSync } from 'node:fs';
      import { defineDetector } from 'flatline';
      function heartbeat(at) {
        // Before the run has begun, there is nothing to save, and a signal ends any code.
        if (!existsSync('out/runs')) return at + 500;
        process.kill(process.pid, 'SIGTERM');
        for (;;);
      }
      export default defineDetector({ name: 'blocking', create: () => ({ heartbeat }) });`,
    });
    const args = ['run', 'crash', '-d', `./${file}`, '--simulate', '-j', '1', '-o', 'out'];
    const { exitCode, stderr } = await spawnFlatline(args, { cwd, timeout: 60_000 });
    expect(exitCode).toBe(130);
    expect(stderr).toContain('[interrupted]');
  },
);
