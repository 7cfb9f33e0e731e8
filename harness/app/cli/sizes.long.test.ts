/** Input that would expand beyond the memory is counted first, and refused. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

function validate(text) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 's.yaml': text });
  return flatline(['validate', './s.yaml'], { cwd });
}

const values = (unit = '') => Array.from({ length: 150 }, (_, i) => `${i + 2}${unit}`).join('|');
const fleet = (senders, faults, more = '') =>
  `duration: 12h\nheartbeat: { interval: 1s }\ntopology: { shape: star, senders: ${senders} }\nfaults: [${faults}]\n${more}`;
const pauses = (every) => `{ fault: pause, node: senders, every: ${every}, for: 100ms, staggered: true }`;

test.each([
  [
    'a detector',
    `-d akka:threshold=${values()},window=${values()},pause=${values('s')},minStd=${values('s')}`,
  ],
  ['a bare value', `-d phi:${values()},window=${values()}`],
  ['a model', `-d system:etcd:heartbeat-interval=${values()},election-timeout=${values('00')}`],
  ['a protocol', `-p swim:repeats=${values()},a=${values()},b=${values()},c=${values()}`],
])('refuses the grid of %s', async (_, flags) => {
  const { exitCode, stderr } = await flatline(`run crash --simulate --list ${flags}`.split(' '), {
    cwd: createTestFolder(),
  });
  expect(stderr).toMatch(/too many configurations: (22500|506250000) /);
  expect(stderr).toContain('fix: list fewer values');
  expect(exitCode).toBe(64);
});

test('refuses too many repeats', async () => {
  const args = 'run crash --simulate --list --repeat-each 100000000'.split(' ');
  const { exitCode, stderr } = await flatline(args, { cwd: createTestFolder() });
  expect(stderr).toContain('100000000 scenarios');
  expect(exitCode).toBe(64);
});

test('refuses repeats whose faults are too many together', async () => {
  const args = 'run --nodes 20 --fault pause:for=10ms,every=1s --simulate --list --repeat-each 9000'.split(
    ' ',
  );
  const { exitCode, stderr } = await flatline(args, { cwd: createTestFolder() });
  expect(stderr).toMatch(/would plan \d+ occurrences of faults/);
  expect(exitCode).toBe(64);
});

const nestedAliases = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`).join(
  '',
);

test.each([
  ['one fault on many nodes', fleet(3000, pauses('5s')), /occur 25920000 times/],
  [
    'faults that are too many only together',
    fleet(1000, [pauses('60s'), pauses('90s')]),
    /occur 1200000 times/,
  ],
  [
    'crashes',
    fleet(100, '{ fault: crash, node: senders, every: 1m, for: 10s }', 'trials: 1000'),
    /at most 277 trials/,
  ],
  [
    'an alias inside its anchor',
    'duration: 10s\nfaults: &all\n  - *all\n',
    /s.yaml:3:5 the alias \*all is inside/,
  ],
  ['aliases of aliases', `a0: &a0 [x]\n${nestedAliases}`, /s.yaml:\d+:\d+ the aliases stand for/],
  ['a merge of a number', 'duration: &d 10\nheartbeat: { <<: *d }\n', /s.yaml:2:14 `<<` can only merge/],
])('refuses %s', async (_, text, message) => {
  const { exitCode, stdout, stderr } = await validate(text);
  expect(stdout + stderr).toMatch(message);
  expect(exitCode).toBe(64);
});

test('accepts a file that uses an alias and a merge many times', async () => {
  const later = Array.from({ length: 120 }, (_, i) => `  - { <<: *cut, from: *who, at: ${i + 1}s }\n`).join(
    '',
  );
  const text = `duration: 130s\nfaults:\n  - &cut { fault: partition, from: &who [n1, n2], at: 0s, for: 200ms }\n${later}`;
  const { exitCode } = await validate(text);
  expect(exitCode).toBe(0);
});
