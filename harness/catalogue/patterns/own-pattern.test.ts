import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';

const helper = pathToFileURL(join(packageRoot(), 'harness/catalogue/patterns/define.ts')).href;

/**
 * Runs a user-defined protocol whose `create` function has this source code, and returns the error that it
 * causes.
 */
async function errorOf(create: string): Promise<{ code: string; message: string }> {
  const file = join(createTestFolder(), 'mine.ts');
  writeFileSync(
    file,
    `import { definePattern } from '${helper}';
export default definePattern({ counts: 'suspect', create: (_, node) => {
  ${create}
} });`,
  );
  const scenario = { topology: { shape: 'all-to-all', nodes: 3 }, duration: '10s' } as const;
  const outcome = await run({ scenario, patterns: [file], simulate: true }).then(
    () => undefined,
    (error: unknown) => error,
  );
  return outcome as { code: string; message: string };
}

describe('a pattern that makes no sense', () => {
  test.each([
    [
      'an interval that does not exist',
      'node.every(node.intervall, () => {}); return {};',
      /every\(\).*undefined/,
    ],
    ['an interval of 0', 'node.every(0, () => {}); return {};', /every\(\).*not 0/],
    ['a delay in the past', 'node.after(-1, () => {}); return {};', /after\(\).*not -1/],
    ['a timer in the past', 'node.timer(() => {}).set(-1); return {};', /timer\(\).set\(\).*not -1/],
    ['an opinion that does not exist', "node.think(1, 'gone'); return {};", /think\(\).*"gone"/],
    ['a node that does not exist', "node.send(3, 'hb'); return { hb() {} };", /node 3.*0 to 2/],
    ['a message with a negative size', "node.send(1, 'hb', 0, -9); return { hb() {} };", /bytes, not -9/],
    ['no handlers', '', /create\(\) must return/],
  ])('such as %s stops the run, and the error says where', async (_, create, message) => {
    expect(await errorOf(create)).toMatchObject({
      code: 'pattern-failed',
      message: expect.stringMatching(message),
      where: expect.stringMatching(/mine\.ts/),
    });
  });
});
