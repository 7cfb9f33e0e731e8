/** Replays what users wrote and stored with a released version, with the package of today. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { installPackedFlatline } from '../testing/package.ts';
import { createTestFolder } from '../testing/projects.ts';
import { getSharedBuild } from '../testing/shared-builds.ts';
import { copyKitProject, listFullestKits, type ReleaseKit } from './kits.ts';

const REPLAY_SCRIPT = join(packageRoot(), 'harness/dev/compatibility', 'replay.sh');
const MAX_QUOTED_CHARACTERS = 1500;

/**
 * On one core, flatline starts no further jobs, which would only compete with the other tests. Each worker of
 * Vitest takes another core.
 */
async function pinToOneCore(command: readonly string[]): Promise<readonly string[]> {
  const options = ['--cpu-list', String(Number(process.env['VITEST_POOL_ID']) - 1)];
  const { failed } = await execa('taskset', [...options, 'true'], { reject: false });
  return failed ? command : ['taskset', ...options, ...command];
}

/** Reads lines such as `report: exit 0`, and returns the exit code of each step. */
export function parseExitCodes(lines: readonly string[]): Map<string, string> {
  const matches = lines.map((line) => /^(.+): exit (\w+)$/.exec(line)).filter((match) => match !== null);
  return new Map(matches.map(([, step, code]) => [step!, code!]));
}

/**
 * Returns the exit codes that a step may end with. If `expected` is `verdict`, the step may end with any of
 * its verdicts, because a later version may correct one.
 */
export function listAcceptedCodes(step: string, expected: string): string[] {
  if (expected !== 'verdict') return [expected];
  if (step === 'baseline') return ['0', '1'];
  return step === 'letter' || step.startsWith('tune-') ? ['0', '1', '2', '3'] : ['0', '1', '2'];
}

export async function replayKit(kit: ReleaseKit): Promise<void> {
  // Node's compile cache goes by path, so all kits share one installation.
  const installation = await getSharedBuild('installation', installPackedFlatline);
  const packageFolder = join(installation, 'node_modules', 'flatline');
  const logs = createTestFolder();
  const [command, ...args] = await pinToOneCore([
    'bash',
    REPLAY_SCRIPT,
    kit.folder,
    packageFolder,
    packageRoot(),
    logs,
  ]);
  const { stdout } = await execa(command!, args, {
    cwd: copyKitProject(kit, packageFolder),
    env: { PATH: `${dirname(process.execPath)}${delimiter}${process.env['PATH']}` },
    stdin: 'ignore',
  });
  const codes = parseExitCodes(stdout.split('\n'));
  expect(codes.size).toBeGreaterThan(0);
  for (const [step, expected] of parseExitCodes(kit.expected)) {
    const log = join(logs, step);
    const output = existsSync(log) ? readFileSync(log, 'utf8').slice(-MAX_QUOTED_CHARACTERS) : 'did not run';
    expect.soft(codes.get(step), `${step}: ${output}`).toBeOneOf(listAcceptedCodes(step, expected));
  }
}

/** Tests the kits that are assigned to `testFile`, one of the `part-*` files that run side by side. */
export function defineCompatibilityTest(testFile: string): void {
  const parts = readdirSync(import.meta.dirname)
    .filter((name) => name.startsWith('part-'))
    .sort();
  const ownKits = listFullestKits().filter((_, index) => parts[index % parts.length] === basename(testFile));
  test.for(ownKits)('programs and files of $name still work', { timeout: 2_400_000 }, replayKit);
}
