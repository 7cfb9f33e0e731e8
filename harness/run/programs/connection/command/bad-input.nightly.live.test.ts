/** The errors of a command that flatline can report only after a long wait, and further ways to end its run. */
import { test } from 'vitest';
import {
  CONNECT_SOURCE,
  expectCommandError,
  expectNoSurvivorOfStall,
} from '../../../../dev/testing/across-tiers/bad-commands.ts';
import { checkSandboxSupport } from '../../real/sandbox-problem.ts';

test.each([
  ['buffers its output', {}, CONNECT_SOURCE, 'has connected but printed nothing, so it probably buffers'],
  [
    'ignores its input',
    { send: 'stdin' },
    `${CONNECT_SOURCE} socket.on('connect', () => console.log('connected'));`,
    'does not forward its standard input',
  ],
  [
    'sends its own traffic instead',
    { send: 'stdin' },
    `${CONNECT_SOURCE} socket.on('connect', () => console.log('connected'));
     setInterval(() => socket.write('x'.repeat(500)), 50);`,
    'its traffic did not change',
  ],
])('a command that %s', (_, client, program, cause) => expectCommandError(client, program, cause));

test.runIf(process.platform === 'linux')('SIGINT during a stall leaves no process', () =>
  expectNoSurvivorOfStall('SIGINT'),
);

test.skipIf(await checkSandboxSupport())(
  'SIGKILL during a stall on the kernel network leaves no process',
  () => expectNoSurvivorOfStall('SIGKILL', '--kernel-network'),
);
