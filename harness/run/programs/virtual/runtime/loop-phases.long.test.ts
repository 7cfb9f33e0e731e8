/** Runs the same programs on real Node.js and in virtual time, and compares the order of their events. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { EVENT_ORDER_PRELUDE, EVENT_ORDER_PROGRAMS } from '../../../../dev/testing/event-order-programs.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { makeCertificate } from '../../../../dev/testing/socket-probes/certificate.ts';
import { simulatePrograms } from '../../../../dev/testing/virtual-programs.ts';
import type { ProgramSetup } from '../../../../dev/testing/virtual-programs-types.ts';

const NODE = process.env['FLATLINE_TEST_NODE'] ?? process.execPath;
const CREDENTIALS = `export const credentials = ${JSON.stringify(makeCertificate(Date.now()))};`;

function buildSetup(source: string): ProgramSetup {
  return {
    files: { 'a.mjs': EVENT_ORDER_PRELUDE + source, 'credentials.mjs': CREDENTIALS },
    nodes: { a: 'a.mjs' },
  };
}

async function runOnRealNode(source: string): Promise<string[]> {
  const cwd = createTestFolder();
  for (const [name, text] of Object.entries(buildSetup(source).files)) writeFileSync(join(cwd, name), text);
  const { stdout } = await execa(NODE, ['a.mjs'], { cwd, timeout: 60_000 });
  return stdout.split('\n');
}

const simulated = await simulatePrograms(
  Object.fromEntries(EVENT_ORDER_PROGRAMS.map(({ title, source }) => [title, buildSetup(source)])),
);

function readSimulatedEvents(title: string): string[] {
  return simulated[title]!.log.map((line) => line.replace(/^\d+ (a: )?/, ''));
}

test.each(EVENT_ORDER_PROGRAMS)('$title', async ({ title, source, events }) => {
  expect(await runOnRealNode(source), 'on real Node.js').toEqual(events);
  expect(readSimulatedEvents(title), 'in virtual time').toEqual([...events, 'a exits with 0']);
});

test('input that has waited through a stall is I/O, although a timer runs first', async () => {
  const source = `
    const [client] = await openPair();
    process.on('input', () => destroyBeforeImmediates(client));
    setTimeout(() => log('timer'), 2000);`;
  const { stall } = await simulatePrograms({
    stall: {
      ...buildSetup(source),
      actions: [
        { at: 1000, node: 'a', action: 'block' },
        { at: 1500, node: 'a', action: 'input' },
        { at: 5000, node: 'a', action: 'unblock' },
      ],
    },
  });
  expect(stall.log.slice(0, 4)).toEqual([
    '5000 a: timer',
    '5000 a: immediate',
    '5000 a: close',
    '5000 a: second immediate',
  ]);
});
