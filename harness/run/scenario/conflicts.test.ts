import { expect, test } from 'vitest';
import { buildScenarioYamlWithFault, collectScenarioErrors } from '../../dev/testing/invalid-scenarios.ts';

/** Returns the distinct problems that a scenario with these faults has under a few different seeds. */
async function saidForSeeds(faults: string): Promise<string[]> {
  const all = await Promise.all(
    [1, 2, 3, 4].map((seed) => collectScenarioErrors(`${buildScenarioYamlWithFault(faults)}seed: ${seed}\n`)),
  );
  return [...new Set(all.flat())];
}

test('rejects faults that cannot happen together', async () => {
  const [crash] = await collectScenarioErrors(
    buildScenarioYamlWithFault(
      '{ fault: crash, node: n1, for: 5s }\n      - { fault: pause, node: n1, at: 2s, for: 1s }',
    ),
  );
  expect(crash).toBe(
    '10 «{» phases[0].faults[1]: targets n1 at 3s, but a crash keeps the node down from 1s to 6s',
  );
  const [refusal] = await collectScenarioErrors(
    buildScenarioYamlWithFault(
      '{ fault: partition, kind: refuse }\n      - { fault: pause, node: observer, at: 2s, for: 1s }',
    ),
  );
  expect(refusal).toMatch(/faults\[1\]: pauses the observer observer at 3s, while a partition refuses/);
});

test('requires time for a restart between crashes', async () => {
  expect(
    await collectScenarioErrors(
      buildScenarioYamlWithFault('{ fault: crash, node: n1, every: 350ms, for: 100ms }'),
    ),
  ).toEqual([
    expect.stringMatching(
      /^9 «\{» phases\[0\]\.faults\[0\]: targets n1 at 1\.35s, too soon after a crash that keeps the node down from 1s to 1\.1s; allow 1s/,
    ),
  ]);
  const [pause] = await collectScenarioErrors(
    buildScenarioYamlWithFault(
      '{ fault: crash, node: n1, at: 2s, for: 3s }\n      - { fault: pause, node: n1, at: 5s, for: 1s }',
    ),
  );
  expect(pause).toMatch(/^10 «\{» phases\[0\]\.faults\[1\]: targets n1 at 6s, too soon after a crash/);
});

test('finds the same conflicts for every seed', async () => {
  expect(await saidForSeeds('{ fault: crash, node: n1, every: 4s, for: 3.5s }')).toEqual([
    expect.stringContaining('too soon after a crash'),
  ]);
  const random = '{ fault: crash, node: n1, at: 2s, every: { mean: 3s }, for: 500ms }';
  expect(await saidForSeeds(`${random}\n      - { fault: pause, node: all, at: 8s, for: 1s }`)).toEqual([
    '10 «{» phases[0].faults[1]: targets n1 at 9s, but a crash keeps the node down at random times from 3s to 11s',
  ]);
});

test('rejects faults that delay more heartbeats than a sender can keep', async () => {
  const held = buildScenarioYamlWithFault('{ fault: partition, kind: hold, for: 9s }').replace(
    '100ms',
    '2ms',
  );
  expect(await collectScenarioErrors(held)).toEqual([
    expect.stringMatching(/^9 «partition» phases\[0\]\.faults\[0\]\.fault: queues 4500 heartbeats .* 2048/),
  ]);
  const [late] = await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: latency, delay: 5m }'));
  expect(late).toContain('queues 3000 heartbeats');
});

test('rejects clock jumps after which heartbeats cannot be numbered', async () => {
  const jump = (by: string, node = 'n1') => `{ fault: clock-jump, node: ${node}, by: ${by}, for: 1s }`;
  // Live clusters do not support clock faults. That separate problem is filtered out.
  const problems = async (...faults: string[]) =>
    (await collectScenarioErrors(buildScenarioYamlWithFault(faults.join('\n      - ')))).filter((line) =>
      line.includes('.by: '),
    );
  expect(await problems(jump('100000h'))).toEqual([]);
  expect(await problems(jump('1000000h'))).toEqual([
    expect.stringMatching(/^9 «1000000h» phases\[0\]\.faults\[0\]\.by: jump too large: .* at most 119305h$/),
  ]);
  expect(await problems(jump('60000h'), jump('60000h'))).toEqual([
    expect.stringMatching(
      /^9 «60000h» .*faults\[0\]\.by: jump too large: the jumps on this node add up to 120000h/,
    ),
    expect.stringMatching(
      /^10 «60000h» .*faults\[1\]\.by: jump too large: the jumps on this node add up to 120000h/,
    ),
  ]);
  expect(await problems(jump('60000h'), jump('60000h', 'n2'))).toEqual([]);
});
