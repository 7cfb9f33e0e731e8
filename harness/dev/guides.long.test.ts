/** What the guides show of simulated runs, and of a week of heartbeats, is what the commands print. Logs of others are not here. */
import { expect, test } from 'vitest';
import { flatline, resultIn } from './testing/cli.ts';
import {
  abridged,
  argumentsOf,
  guideCommands,
  guideFolder,
  guideOutputs,
  guideText,
} from './testing/guides.ts';
import { temporaryFolder } from './testing/projects.ts';

test.each(guideOutputs(/^run .*--simulate|^tune (--system (?!.*\.log)|sentinel\.log|(week|wan)\.fltrace)/))(
  '%s: flatline %s prints what it says',
  async (guide, command, output) => {
    const cwd = guideFolder(guide);
    const [, trace, detector] = /(\w+\.fltrace)|\.\/(\w+)\.ts/.exec(command) ?? [];
    const make = guideCommands(guide).find(
      (candidate) =>
        (candidate.startsWith('trace generate') && candidate.endsWith(`-o ${trace}`)) ||
        candidate === `detectors new ${detector}`,
    );
    if (make) expect((await flatline(argumentsOf(make), { cwd })).exitCode).toBe(0);
    const { stdout } = await flatline([...argumentsOf(command), '--quiet'], { cwd });
    expect(abridged(stdout, output)).toBe(output);
  },
  // tune tries every setting of every detector
  400_000,
);

test('the README shows the result of the demo', async () => {
  const [, shown] = /^```\n(Best with a heartbeat.*?)\n```$/ms.exec(guideText('README.md'))!;
  const demo = ['run', '--suite', 'first-minute', '--simulate', '--no-config', '--quiet'];
  const { stdout, exitCode } = await flatline(demo, { cwd: temporaryFolder() });
  expect(exitCode).toBe(0);
  expect(abridged(stdout, shown)).toBe(shown);
});

test('the README counts the false positives of phi, Akka and Cassandra as its command does', async () => {
  const [, command, ...counts] =
    /In `(run [^`]+)`, it has (\d+) false positives, and their models (\d+) and (\d+)/.exec(
      guideText('README.md'),
    )!;
  const cwd = temporaryFolder();
  await flatline([...argumentsOf(command), '-o', 'out'], { cwd });
  const [{ rows }] = resultIn(cwd).scenarios;
  expect(rows.map(({ figures }) => figures.falsePositives)).toEqual(counts.map(Number));
});
