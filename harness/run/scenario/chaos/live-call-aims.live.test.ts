/** A live run calls the offered functions, and gives the verdicts of virtual time. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const CLIENT = join(import.meta.dirname, '../../../dev/testing/subjects/offering-client.js');
/** The client gives up at its first refused attempt, seconds before the link heals. */
const SETTINGS = 'interval=250ms,timeout=1500ms,maxAttempts=1';

test('a call that does nothing after the last attempt fails, and its twin passes', async () => {
  const cwd = createTestFolder();
  const link = { from: 'client', to: 'server', ways: 'both' };
  writeTestFiles(cwd, {
    'given-up.yaml': {
      stretch: false,
      chaos: { kinds: [], trial: 1, recovery: '4s' },
      warmup: '1s',
      duration: '13s',
      faults: [
        { fault: 'partition', kind: 'refuse', ...link, at: '1s', for: '4s' },
        { fault: 'call', node: 'client', function: 'connect', at: '8s' },
      ],
    },
  });
  const system = `${CLIENT}:${SETTINGS},staysDownAfterLimit=false|true`;
  const { stdout } = await flatline(['run', './given-up.yaml', '--system', system, '--out', 'out'], {
    cwd,
  });
  expect(readLatestResult(cwd).failures, stdout).toMatchObject([
    { row: expect.stringContaining('staysDownAfterLimit=true'), diagnosis: { rule: 'call-without-attempt' } },
  ]);
});
