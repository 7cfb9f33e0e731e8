/**
 * Tests protocols whose observers hear nothing from a peer. Missing data must not make a check pass, and
 * silence that a fault explains must not make a check fail.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { buildBuggySubjectSpec } from '../../dev/testing/subjects/project.ts';

async function checksOf(patterns: string[], fields: object): Promise<string[]> {
  const cwd = createTestFolder();
  const scenario = { duration: '10s', detectors: ['fixed:timeout=3s'], ...fields };
  writeFileSync(join(cwd, 'gaps.yaml'), JSON.stringify(scenario));
  const args = ['./gaps.yaml', '--simulate', '20s', '-o', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await flatline(['run', ...args, '-p', ...patterns], { cwd });
  expect(exitCode, stderr).toBeLessThan(2);
  return readLatestResult(cwd).scenarios[0]!.checks.map(({ verdict, why }) =>
    verdict === 'pass' ? verdict : why,
  );
}

const thresholds = { false_positives: '<= 0', messages_sent: '< 1000/s' };

test('names a pair that never hears a heartbeat, and still judges overhead', async () => {
  expect(await checksOf([buildBuggySubjectSpec('judged-pattern', 'skips-one-link')], { thresholds })).toEqual(
    [
      'not measured: n2 received nothing from n1; fix the protocol, or declare `watches` if each node monitors only some peers',
      'pass',
    ],
  );
});

test('built-in patterns hear every peer that they watch', async () => {
  const patterns = ['push', 'push-pull', 'star', 'star:mutual=false', 'ring', 'hierarchy', 'gossip'];
  const topology = { shape: 'all-to-all', nodes: 20 };
  expect(await checksOf(patterns, { topology, thresholds })).toEqual(new Array(14).fill('pass'));
});

test('a cut that lasts the whole trial explains a silence', async () => {
  const faults = [{ fault: 'partition', from: 'n2' }];
  const phases = [{ name: 'cut', for: '10s', faults }];
  const fields = { duration: undefined, warmup: '1ms', phases, thresholds };
  expect(await checksOf(['push'], fields)).not.toContainEqual(expect.stringContaining('received nothing'));
});

test.for(['', ',batch=50ms'])('undeclared payloads fail only a limit that they break%s', async (saving) => {
  const pattern = buildBuggySubjectSpec('judged-pattern', 'undeclared-payload') + saving;
  expect(
    await checksOf([pattern], {
      thresholds: { bytes_sent: [{ limit: '< 10kB/s', level: 'warn' }, '< 100kB/s'] },
    }),
  ).toEqual([
    expect.stringMatching(
      /^not measured: payloads without a declared size add about 2\d{4} B\/s; pass their size/,
    ),
    'pass',
  ]);
});
