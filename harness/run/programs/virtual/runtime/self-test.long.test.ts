/** The self-test on a Node.js whose internals a preloaded script has changed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runProbes } from '../../../../dev/testing/socket-probes/run-probes.ts';

const folder = mkdtempSync(join(tmpdir(), 'flatline-self-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function runSelfTestAfter(change: string): Promise<unknown> {
  const script = join(folder, 'change.cjs');
  writeFileSync(script, `const { internalBinding } = require('internal/test/binding');\n${change}`);
  return runProbes('model-programs', [], { NODE_OPTIONS: `--require ${JSON.stringify(script)}` });
}

test('passes if nothing has changed', async () => {
  expect(await runSelfTestAfter('')).toEqual({});
});

test.each([
  {
    what: 'a missing function',
    change: "delete internalBinding('http_parser').ConnectionsList.prototype.expired",
    message: 'Error: Node.js has no internal function expired',
  },
  {
    what: 'a stream that behaves differently',
    change: "internalBinding('js_stream').JSStream.prototype.emitEOF = () => {}",
    message: 'Error: the self-test of TCP failed',
  },
  {
    what: 'a patch that has no effect',
    change: `const { defineProperty } = Reflect;
      Reflect.defineProperty = (owner, key, descriptor) =>
        String(key).startsWith('utcDate') || defineProperty(owner, key, descriptor);`,
    message: 'Error: the self-test of the Date header failed',
  },
])('names $what', async ({ change, message }) => {
  await expect(runSelfTestAfter(change)).rejects.toThrow(message);
});
