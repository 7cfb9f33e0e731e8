import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { createTestFolder, writeTestFiles } from '../dev/testing/projects.ts';
import { writeClusterDefinition } from '../dev/testing/virtual-cluster/define.ts';
import { run } from '../index.ts';

const SCENARIO = 'duration: 10s\nfaults: [{ fault: crash, node: n3, at: 1s }]';
const DETECTOR = `import { defineDetector } from 'flatline';
import { TIMEOUT } from './edited.mjs';
export default defineDetector({ name: 'mine', create: () => ({ heartbeat: (at) => at + TIMEOUT }) });`;
const COMMAND_SYSTEM = `import { createServer } from 'node:net';
export const settings = { interval: 1000, timeout: 1000 };
export const watchers = ['client'];
export const server = ({ host, port }) => void createServer().listen(port, host);
export const client = { command: 'node edited.mjs {host} {port} notes.txt', up: /up/, down: /down/ };`;
const COMMAND = `import { connect } from 'node:net';
connect(process.argv[3], process.argv[2], () => console.log('up'));`;

/** Each writes a project whose subject depends on `edited.mjs`, and returns the options that run it. */
const SUBJECTS = {
  'an import of a detector'(cwd: string) {
    writeTestFiles(cwd, { 'it.mjs': DETECTOR, 'edited.mjs': 'export const TIMEOUT = 500;' });
    return { scenario: 'crash', detectors: [join(cwd, 'it.mjs')] };
  },
  'the program of a command'(cwd: string) {
    writeTestFiles(cwd, { 'it.mjs': COMMAND_SYSTEM, 'edited.mjs': COMMAND });
    return { scenario: 'idle', system: join(cwd, 'it.mjs') };
  },
  'the program of a node'(cwd: string) {
    const program = join(cwd, 'edited.mjs');
    const member = join(packageRoot(), 'harness/dev/testing/virtual-cluster/udp-member.js');
    writeTestFiles(cwd, { 'it.yaml': SCENARIO, 'edited.mjs': `import '${member}';` });
    const start = `start: (...node) => [{ ...member(...node), command: member(...node).command.with(1, '${program}') }]`;
    return {
      scenario: join(cwd, 'it.yaml'),
      system: writeClusterDefinition({ transport: 'udp', run: start }),
    };
  },
};

test.each(Object.entries(SUBJECTS))('an edit of %s invalidates the run', async (_, writeProject) => {
  const cwd = createTestFolder();
  const options = { ...writeProject(cwd), simulate: true, trials: 1, jobs: 1 };
  writeTestFiles(cwd, { 'notes.txt': '' });
  const runAndEdit = async (file: string) => {
    const { passed, json } = await run({
      ...options,
      onProgress: () => appendFileSync(join(cwd, file), '\n'),
    });
    return [passed, json.scenarios[0].invalid];
  };
  expect(await runAndEdit('notes.txt')).toEqual([true, []]);
  expect(await runAndEdit('edited.mjs')).toEqual([false, [expect.stringContaining('edited.mjs changed')]]);
});
