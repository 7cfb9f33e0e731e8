/** Follows the README and Getting started, with the package installed from a fresh clone. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe } from 'vitest';
import { CAN_CLONE, cloneWorkingTree } from './testing/clone.ts';
import { defineNewUserTests } from './testing/new-user.ts';
import { drawNightlySample } from './testing/nightly-sample.ts';

const work = mkdtempSync(join(tmpdir(), 'flatline-clone-'));
afterAll(() => rmSync(work, { recursive: true, force: true }));

async function createClone() {
  const clone = join(work, 'flatline');
  await cloneWorkingTree(clone);
  return `git+file://${clone}`;
}

describe.skipIf(!CAN_CLONE)('a new user', () => {
  defineNewUserTests(createClone, drawNightlySample('walkthrough', ['README', 'Getting started']));
});
