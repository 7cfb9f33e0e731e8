import { expect, test } from 'vitest';
import { buildCommandsChecklistItem, describeCommandSupport } from './doctor-commands.ts';

function check(wallClock, hasSandbox) {
  return buildCommandsChecklistItem(describeCommandSupport(wallClock, hasSandbox), wallClock);
}

test.runIf(process.platform === 'linux')(
  'lists every fault of a machine that has a compiler and namespaces',
  () => {
    expect(check({ kind: 'library', path: '/cache/clock.so' }, true)).toEqual({
      name: 'commands',
      text: 'programs in other languages get: traffic, stalls, wall-clock steps (not for Go or static programs), CPU time and memory, --kernel-network',
      problem: false,
    });
  },
);

test.runIf(process.platform === 'linux')('leaves out what is missing, and names the remedy', () => {
  expect(check({ kind: 'unavailable', reason: 'there is no C compiler', fix: 'install gcc' }, false)).toEqual(
    {
      name: 'commands',
      text: 'programs in other languages get: traffic, stalls, CPU time and memory',
      problem: 'no wall-clock steps, because there is no C compiler: install gcc',
    },
  );
});
