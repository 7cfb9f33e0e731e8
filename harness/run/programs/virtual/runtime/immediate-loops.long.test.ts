import { expect, test } from 'vitest';
import { simulatePrograms } from '../../../../dev/testing/virtual-programs.ts';
import type { ProgramSetup } from '../../../../dev/testing/virtual-programs-types.ts';

function alone(source: string): ProgramSetup {
  return { files: { 'a.mjs': source }, nodes: { a: 'a.mjs' } };
}

const results = await simulatePrograms({
  endless: {
    files: {
      'a.mjs': "import yieldTo from 'yield';\n(function spin() { yieldTo(spin); })();",
      'node_modules/yield/index.js': 'module.exports = (call) => setImmediate(call);',
    },
    nodes: { a: 'a.mjs' },
  },
  backlog: alone('let left = 20_000; (function work() { if (left--) setImmediate(work); })();'),
  waiting: alone(`
    import { connect, createServer } from 'node:net';
    import { setImmediate as iterate } from 'node:timers/promises';
    let next;
    (function spin() { next = setImmediate(spin); })();
    await new Promise((resolve) => setTimeout(resolve, 100));
    clearImmediate(next);
    await new Promise((resolve) => setTimeout(resolve, 60_000));

    let openedAt;
    const server = createServer().listen(80);
    const socket = connect(80, () => (openedAt = performance.now()));
    while (!openedAt) await iterate();
    console.log('late by', performance.now() - openedAt);
    socket.destroy();
    server.close();

    const end = Date.now() + 50;
    while (Date.now() < end) await iterate();
    console.log('late by', Date.now() - end);`),
  outage: {
    ...alone(`let hasInput = false;
      process.on('input', () => (hasInput = true));
      (function wait() { if (!hasInput) setImmediate(wait); })();`),
    actions: [
      { at: 100, node: 'a', action: 'block' },
      { at: 200, node: 'a', action: 'unblock' },
      { at: 600_000, node: 'a', action: 'input' },
    ],
  },
});

test('an endless loop is refused at the line of the application', () => {
  expect(results.endless.error).toMatchObject({ code: 'unsupported', where: 'a.mjs:2:20' });
});

test('a backlog takes no time', () => {
  expect(results.backlog.log).toEqual(['0 a exits with 0']);
});

test('a loop can be cleared, and sees its socket open and the clock advance without delay', () => {
  const { log, warnings } = results.waiting;
  expect(log.map((line) => line.replace(/^\d+ /, ''))).toEqual([
    'a: late by 0',
    'a: late by 0',
    'a exits with 0',
  ]);
  expect(warnings).toEqual([]);
});

test('after a fault, a loop may wait for long, and a warning names its line', () => {
  expect(results.outage).toMatchObject({
    log: ['600000 a exits with 0'],
    warnings: [expect.stringContaining('(a.mjs:3:41)')],
  });
});
