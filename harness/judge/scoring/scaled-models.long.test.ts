import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const PAUSE = '{ fault: pause, node: senders, every: 4s, for: 750ms }';
const CRASH = '{ fault: crash, node: senders, every: 4s, for: 2s }';

/** Simulates a fault, and returns the report without its line breaks. */
async function simulate(fault: string, ...flags: string[]) {
  const cwd = createTestFolder();
  const scenario = `
stretch: false
topology: { shape: star, senders: 1 }
phases: [{ name: faults, for: 20s, faults: [${fault}] }]
`;
  writeTestFiles(cwd, { 'mine.yaml': scenario });
  const args = ['run', './mine.yaml', '--simulate', '--trials', '1', ...flags];
  const { exitCode, stdout, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);
  return stdout.replace(/\s+/g, ' ');
}

test('warns that a model was scaled and a pause was not, and names the interval that avoids it', async () => {
  const report = await simulate(PAUSE, '-d', 'system:akka:threshold=8|12');
  expect(report).toContain(
    "timeouts of system:akka were scaled to the scenario's heartbeat interval of 100ms, but the faults were not",
  );
  expect(report).toContain('run it with --interval 1s');
  expect(report).not.toContain('similar warning');
});

test('names the system, although its row is named after the protocol', async () => {
  const report = await simulate(PAUSE, '-d', 'system:akka', '-p', 'push');
  expect(report).toContain('timeouts of system:akka were scaled');
});

test.each([
  ['at its own interval', PAUSE, ['-d', 'system:akka', '--interval', '1s']],
  ['with a scale that the user chose', PAUSE, ['-d', 'system:akka:scale=0.1']],
  ['that meets only crashes', CRASH, ['-d', 'system:akka']],
])('does not warn about a model %s', async (_, fault, flags) => {
  expect(await simulate(fault, ...flags)).not.toContain('were scaled');
});
