import { execa } from 'execa';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';

test.each([
  ['va', ['validate']],
  ['run gc-pa', ['gc-pause']],
  ['run crash --sim', ['--simulate']],
  ['run crash -d fixed ph', ['phi']],
  ['run --suite crash sta', []],
  ['run --inconclusive w', ['warn']],
  ['trace gen', ['generate']],
  ['trace generate --model w', expect.arrayContaining(['wan'])],
  ['list thr', ['thresholds']],
  ['nothing x', []],
])('completes "%s"', async (typed, expected) => {
  const { stdout, exitCode } = await flatline(['completion', 'words', '--', ...typed.split(' ')]);
  expect([exitCode, stdout === '' ? [] : stdout.split('\n')]).toEqual([0, expected]);
});

test('bash completes with the script', async () => {
  const { stdout: script } = await flatline(['completion', 'bash']);
  const shell = `flatline() { [ "$1 $2 $3 $4 $5" = "completion words -- run cra" ] && echo crash; }
${script}
COMP_WORDS=(flatline run cra) COMP_CWORD=2
_flatline
echo "\${COMPREPLY[@]}"`;
  expect((await execa('bash', ['-c', shell])).stdout).toBe('crash');
});
