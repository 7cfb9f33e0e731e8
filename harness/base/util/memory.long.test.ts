import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';

const module = fileURLToPath(new URL('memory.ts', import.meta.url));

/**
 * Allocates arrays in a child process with a heap of 100 MB, and returns the process's output.
 * @param keep how many arrays of 8 MB stay in use
 */
async function fill(keep: number): Promise<string> {
  const code = `
    const { assertHeapAvailable } = await import(${JSON.stringify(module)});
    const kept = [];
    try {
      for (let i = 0; i < 30; i++) {
        kept.push(new Array(1e6).fill(i + 0.5));
        if (kept.length > ${keep}) kept.shift();
        assertHeapAvailable();
      }
      console.log('done');
    } catch ({ code }) {
      console.log(code);
    }`;
  const { stdout } = await execaNode({ nodeOptions: ['--max-old-space-size=100'] })('-e', [code]);
  return stdout;
}

test('a heap that fills up is an error, and garbage is none', async () => {
  expect(await fill(100)).toBe('out-of-memory');
  expect(await fill(2)).toBe('done');
});

test('a larger heap is advised for a full heap, but not for a buffer that another thread was refused', async () => {
  const code = `
    const { withLargerHeapHint } = await import(${JSON.stringify(module)});
    const { asFlatlineError, FlatlineError } = await import(${JSON.stringify(import.meta.resolve('./errors.ts'))});
    for (const message of ['Worker terminated due to reaching memory limit', 'Array buffer allocation failed']) {
      const received = FlatlineError.from(asFlatlineError(new Error(message)).details);
      console.log(withLargerHeapHint(received, ['run']).fix.includes('--max-old-space-size'));
    }`;
  const { stdout } = await execaNode({ nodeOptions: ['--max-old-space-size=100'] })('-e', [code]);
  expect(stdout.split('\n')).toEqual(['true', 'false']);
});

test('garbage is collected once memory exceeds 200 MB, and then after every 200 MB', async () => {
  // Untouched buffers count as used, but take no memory.
  const code = `
    const { assertHeapAvailable } = await import(${JSON.stringify(module)});
    let collections = 0;
    const v8 = process.getBuiltinModule('node:v8');
    const { setFlagsFromString } = v8;
    v8.setFlagsFromString = (flags) => { collections++; setFlagsFromString(flags); };
    process.getBuiltinModule('node:module').syncBuiltinESMExports();
    globalThis.kept = [];
    for (const megabytes of [150, 80, 150, 80]) {
      kept.push(new ArrayBuffer(megabytes * 2 ** 20));
      assertHeapAvailable();
      console.log(collections);
    }`;
  const { stdout } = await execaNode('-e', [code]);
  expect(stdout.split('\n')).toEqual(['0', '1', '1', '2']);
});
