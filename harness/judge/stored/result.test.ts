import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { readStoredResult } from './result.ts';

function folderWith(text: string): string {
  const folder = createTestFolder();
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'result.json'), text);
  return folder;
}

test('reads a result', () => {
  const folder = folderWith(JSON.stringify(SAMPLE_RUN_RESULT));
  expect(readStoredResult(folder, '.')).toMatchObject({ result: { id: SAMPLE_RUN_RESULT.id }, folder });
});

test('an unknown run names the newest outage measurement, which `latest` does not cover', () => {
  const out = createTestFolder();
  const folders = ['2026-12-02T080000', '2026-12-01T080000'].map((date) => join(out, 'outage', date));
  for (const folder of folders) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'tries.json'), '{}');
  }
  expect(() => readStoredResult('latest', out)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining(`flatline outage is ${folders[0]}`) }),
  );
});

test.each([
  '',
  'null',
  '{}',
  '{"schema":"flatline-result/1"}',
  '{"schema":"constructor"}',
  JSON.stringify({ schema: SAMPLE_RUN_RESULT.schema }),
  '{"schema":"flatline-result/6"}',
  '{"schema":"flatline-result/6","scenarios":[{}]}',
])('rejects a result.json with %j', (text) => {
  const folder = folderWith(text);
  const error = { code: 'invalid-file', where: join(folder, 'result.json') };
  expect(() => readStoredResult(folder, '.')).toThrow(expect.objectContaining(error) as Error);
});
