/**
 * Replays the commands of the older kits in this process, which opens every stored file and compares every
 * stored baseline. The nightly `part-*` files replay all steps with the package.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from '../testing/cli.ts';
import { skipOverheadMeasurement } from '../testing/overhead.ts';
import { copyKitProject, listFullestKits, listRepositoryKits } from './kits.ts';
import { listAcceptedCodes, parseExitCodes } from './replay.ts';

skipOverheadMeasurement();

/** Prints each step as tab-separated words, instead of running it. */
const LIST_STEPS = `package=$2 caller=$2; t() { local IFS=$'\\t'; echo "$*"; }; . "$1"`;
/** These steps search, calibrate or wait, and other steps open the same files. */
const NIGHTLY_STEP = /^(tune-(run|trace|akka|regions|watch)|network|own-(outage|search)|cliff)$/;

async function listSteps(kit, cwd) {
  const own = join(kit.folder, 'steps');
  const file = existsSync(own) ? own : join(import.meta.dirname, 'default-steps.sh');
  const { stdout } = await execa('bash', ['-c', LIST_STEPS, 'bash', file, packageRoot()], { cwd });
  return stdout.split('\n').map((line) => line.split('\t'));
}

/** A full kit is named after its commit, so only its steps tell which release it belongs to. */
function identifyRelease({ expected }) {
  return [...parseExitCodes(expected).keys()].join();
}

/**
 * Planning loads the user's files. Only a run replays a stored file, shows that a check fails, or shows that
 * a `--known-failures` entry accepts the failure. A later step reads a named run.
 */
function isPlanEnough(args, expected) {
  if (args.includes('--name') || expected === '1') return false;
  const usesStoredInput = args.some((word) => word === '--known-failures' || word.startsWith('stored/'));
  return expected === 'verdict' || !usesStoredInput;
}

const newest = identifyRelease(listRepositoryKits().at(-1));
const olderKits = listFullestKits().filter((kit) => identifyRelease(kit) !== newest);

test.for(olderKits)('commands and files of $name still work', async (kit) => {
  expect.hasAssertions();
  const cwd = copyKitProject(kit, packageRoot());
  const expectedCodes = parseExitCodes(kit.expected);
  for (const [step, program, ...args] of await listSteps(kit, cwd)) {
    const expected = expectedCodes.get(step);
    if (expected === undefined || program !== 'f' || NIGHTLY_STEP.test(step)) continue;
    const isOnlyPlanned = args[0] === 'run' && isPlanEnough(args, expected);
    const { exitCode, stderr } = await flatline(isOnlyPlanned ? [...args, '--list'] : args, { cwd });
    const accepted = isOnlyPlanned ? ['0'] : listAcceptedCodes(step, expected);
    expect.soft(String(exitCode), `${step}: ${stderr}`).toBeOneOf(accepted);
  }
});
