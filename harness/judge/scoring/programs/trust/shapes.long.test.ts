/** Runs a registry with workers, and a primary with a standby, in virtual time. */
import { expect, test } from 'vitest';
import { listScenarioVerdicts, listSuiteCaveats } from '../../../../../reports/checks/scenario-verdicts.ts';
import { buildReliabilityNotes } from '../../../../../reports/findings/trust.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { writeClusterDefinition } from '../../../../dev/testing/virtual-cluster/define.ts';
import { type RunOptions, run } from '../../../../index.ts';

function writeSystems(program: string, fields: string, bugs: readonly string[]): string[] {
  const start = `start: (me, ...rest) => [{ ...member(me, ...rest), command: ['node', file('${program}'), me.name] }]`;
  return bugs.map((bug) => writeClusterDefinition({ transport: 'udp', bug, run: `${start}, ${fields}` }));
}

async function listViolations(options: RunOptions): Promise<string[]> {
  const out = createTestFolder();
  const { json } = await run({ simulate: true, trials: 1, jobs: 1, out, reporters: [], ...options });
  const { invalid, checks } = json.scenarios[0]!;
  expect(invalid).toEqual([]);
  return checks
    .filter(({ verdict }) => verdict !== 'pass')
    .map(({ row, name, level }) => `${row} ${name} ${level}`);
}

test('workers must return to a restarted registry, which may have restored them from a file', async () => {
  const system = writeSystems('registry-member.js', "judges: 'one'", ['', 'registers-once', 'restores']);
  const scenario = {
    warmup: '1s',
    duration: '10s',
    faults: [{ fault: 'crash', node: 'n1', exact: true, at: '1s', for: '2s' }],
  };
  expect(await listViolations({ system, scenario })).toEqual([
    'registers-once suspicion-ends fail',
    'restores suspicion-ends warn',
  ]);
});

test('workers must suspect a frozen registry only if they monitor it', async () => {
  const system = [
    ...writeSystems('registry-member.js', "judges: 'both'", ['monitors', 'greets']),
    ...writeSystems('registry-member.js', "judges: 'one'", ['']),
  ];
  expect(await listViolations({ system, scenario: 'coordinator-freeze' })).toEqual([
    'greets detection@frozen fail',
  ]);
});

test('workers that listen, but log only the registry, need not monitor each other by default', async () => {
  const system = [
    ...writeSystems('registry-member.js', '', ['monitors']),
    ...writeSystems('registry-member.js', "judges: 'all'", ['greets']),
  ];
  expect(await listViolations({ system, scenario: 'follower-freeze' })).toEqual([
    'greets detection@frozen fail',
  ]);
});

test.each([
  ['', [expect.stringMatching(/: n1; set `run.judges`/)]],
  ["judges: 'both'", []],
])('a run names a hub once if only the logs show it: "%s"', async (fields, expected) => {
  const system = writeSystems('registry-member.js', fields, ['monitors']);
  const scenario = ['a', 'b'].map((name) => ({ name, warmup: '1s', duration: '2s' }));
  const { json } = await run({ system, scenario, simulate: true, trials: 1, jobs: 1 });
  expect(buildReliabilityNotes(json).filter((note) => note.includes('hub'))).toEqual(expected);
  const isGuessed = expected.length > 0;
  expect(listScenarioVerdicts(json)[0]!.verdict).toBe(isGuessed ? 'WARNING' : 'PASS');
  expect(listSuiteCaveats(json).join(' ').includes('`run.judges`')).toBe(isGuessed);
});

test('a standby must take over from its primary', async () => {
  const fields = 'members: 2, leads: [/^leading/], stepsDown: [/^following/]';
  const system = writeSystems('electing-member.js', fields, ['', 'no-reelection']);
  expect(await listViolations({ system, scenario: 'leader-crash' })).toEqual([
    'no-reelection leader-elected fail',
  ]);
});
