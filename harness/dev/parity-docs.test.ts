import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { PARITY_CASES } from './testing/parity-cases.ts';

test('the manual lists exactly the permitted differences between live and simulated runs', () => {
  const guide = readFileSync(new URL('../../docs/reference/connections.md', import.meta.url), 'utf8');
  const section = guide.split('## What Toxiproxy cannot imitate')[1].split('\n## ')[0];
  const [_header, ...documented] = [...section.matchAll(/^\| (.+?) \|/gm)].map(([, cell]) => cell);
  const permitted = PARITY_CASES.flatMap(({ expected }) =>
    expected.kind === 'differs' ? expected.reason : [],
  );
  expect(documented).toEqual(permitted);
});
