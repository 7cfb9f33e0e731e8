import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../dev/testing/projects.ts';

const RUN = ['run', './a.yaml', '--simulate', '--trials', '2', '--reporter', 'json'];

function folderWithScenario(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'a.yaml': SMALL_TEST_SCENARIO });
  return folder;
}

test('rejects a shard as a baseline; merged shards make the baseline of the whole run', async () => {
  const cwd = folderWithScenario();
  const part = await flatline([...RUN, '--shard', '1/2', '--update-baseline'], { cwd });
  expect(part.stderr).toMatch(/\[conflicting-options\][\s\S]*merge <directory…> --update-baseline/);
  expect([part.exitCode, existsSync(join(cwd, '.flatline'))]).toEqual([64, false]);
  for (const index of [1, 2]) await flatline([...RUN, '--shard', `${index}/2`, '-o', `${index}`], { cwd });
  const args = ['merge', '1', '2', '--reporter', 'json', '--update-baseline'];
  const merged = await flatline([...args, './merged.json'], { cwd });
  expect(merged.stderr).toMatch(/merged\.json: created with \d+ values/);
  expect(merged.exitCode).toBe(0);
  await flatline([...RUN, '--update-baseline', './whole.json'], { cwd });
  const [fromShards, fromWholeRun] = ['merged.json', 'whole.json'].map((file) =>
    readFileSync(join(cwd, file), 'utf8'),
  );
  expect(fromShards).toBe(fromWholeRun);
});

test('rejects an unreadable baseline before the run, and replaces it on request', async () => {
  const cwd = folderWithScenario();
  const file = join(cwd, 'flatline-baseline.json');
  for (const text of ['null', '{"schema":"flatline-baseline/1"}', '{"schema":"flatline-baseline/0"}']) {
    writeFileSync(file, text);
    const { exitCode, stderr } = await flatline(RUN, { cwd });
    expect(stderr).toMatch(/\[invalid-file\]\n {2}at: .*flatline-baseline\.json\n {2}fix: /);
    expect([exitCode, existsSync(join(cwd, '.flatline'))]).toEqual([64, false]);
  }
  const updated = await flatline([...RUN, '--update-baseline'], { cwd });
  expect(updated.stderr).toMatch(/replaced a file that could not be read/);
  expect(updated.exitCode).toBe(0);
  expect((await flatline(['compare', 'latest', '--baseline'], { cwd })).exitCode).toBe(0);
});

test('reads a baseline that an editor on Windows has saved', async () => {
  const cwd = folderWithScenario();
  const file = join(cwd, 'flatline-baseline.json');
  await flatline([...RUN, '--update-baseline'], { cwd });
  const text = `\uFEFF${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`;
  for (const encoding of ['utf8', 'utf16le']) {
    writeFileSync(file, text, encoding);
    expect((await flatline(['compare', 'latest', '--baseline'], { cwd })).exitCode).toBe(0);
  }
});

test('updates the baseline even if a report cannot be written', async () => {
  const cwd = folderWithScenario();
  // The second file needs a directory in the place of the first.
  const reporter = "export default { name: 'clash', render: () => ({ a: '', 'a/b': '' }) };";
  writeTestFiles(cwd, { 'clash.mjs': reporter });
  const args = [...RUN, '--reporter', './clash.mjs', '--update-baseline'];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(stderr).toContain('warning: cannot write a/b');
  expect(exitCode).toBe(0);

  await flatline([...RUN, '--update-baseline', './expected.json'], { cwd });
  const read = (file) => readFileSync(join(cwd, file), 'utf8');
  expect(read('flatline-baseline.json')).toBe(read('expected.json'));
});

test('never overwrites a scenario with a baseline', async () => {
  const cwd = folderWithScenario();
  const before = readFileSync(join(cwd, 'a.yaml'), 'utf8');
  for (const args of [RUN, ['compare', 'latest', '--baseline']]) {
    const { exitCode, stderr } = await flatline([...args, '--update-baseline', './a.yaml'], { cwd });
    expect(stderr).toMatch(/at: .*a\.yaml/);
    expect(exitCode).toBe(64);
  }
  expect(readFileSync(join(cwd, 'a.yaml'), 'utf8')).toBe(before);
  expect(existsSync(join(cwd, '.flatline'))).toBe(false);
});

test('names a configuration that the run has lost, and fails it unless --pair names its detector', async () => {
  const cwd = folderWithScenario();
  const gate = ['compare', 'latest', '--baseline'];
  await flatline([...RUN, '-d', 'fixed', 'chen', '--update-baseline'], { cwd });
  await flatline([...RUN, '-d', 'fixed', 'chen', 'phi'], { cwd });
  expect((await flatline(gate, { cwd })).exitCode).toBe(0);

  await flatline([...RUN, '-d', 'fixed', 'phi'], { cwd });
  const plain = await flatline([...gate, '--no-fail-on-uncompared'], { cwd });
  expect([plain.exitCode, plain.stdout]).toEqual([0, expect.stringMatching(/latest lacks chen.*\nPASS/)]);
  const failed = await flatline(gate, { cwd });
  expect([failed.exitCode, failed.stdout]).toEqual([1, expect.stringContaining('latest lacks chen')]);
  expect((await flatline([...gate, '--pair', 'fixed=fixed'], { cwd })).exitCode).toBe(1);

  await flatline([...RUN, '-d', 'phi'], { cwd });
  const disjoint = await flatline(gate, { cwd });
  expect([disjoint.exitCode, disjoint.stderr]).toEqual([64, expect.stringContaining('chen, fixed')]);

  await flatline([...RUN, '-d', 'fixed:1s|2s', '--update-baseline'], { cwd });
  await flatline([...RUN, '-d', 'fixed:1s'], { cwd });
  const paired = [...gate, '--pair', 'fixed timeout=1s=fixed timeout=1s'];
  expect((await flatline(paired, { cwd })).exitCode).toBe(0);
  expect((await flatline([...paired, '--fail-on-missing'], { cwd })).exitCode).toBe(1);
});

async function compareOnGitHub(cwd: string, ...flags: string[]) {
  const file = join(cwd, 'summary.md');
  writeFileSync(file, '');
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: file };
  const result = await flatline(['compare', 'latest', '--baseline', ...flags], { cwd, env });
  return { ...result, summary: readFileSync(file, 'utf8') };
}

function runPrintedCommand({ stdout }, cwd) {
  return flatline(/save the baseline again +flatline (.*)/.exec(stdout)[1].split(' '), { cwd });
}

test('a baseline of another revision is not compared, and the printed command leaves one that passes', async () => {
  const cwd = folderWithScenario();
  writeTestFiles(cwd, { 'b.yaml': SMALL_TEST_SCENARIO });
  await flatline([...RUN, './b.yaml', '--update-baseline', 'nightly'], { cwd });
  const file = join(cwd, 'flatline-baseline-nightly.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/"revision": \d+/g, '"revision": 1'));
  await flatline(RUN, { cwd });
  const gate = ['compare', 'latest', '--baseline', 'nightly'];
  const refused = await flatline(gate, { cwd });
  expect([refused.exitCode, refused.stdout]).toEqual([1, expect.stringContaining('a: measured differently')]);
  await runPrintedCommand(refused, cwd);
  expect((await flatline(gate, { cwd })).exitCode).toBe(0);
});

test.for([
  ['stream', 'retransmit', 'stream', 0],
  ['stream', 'drop', 'stream', 64],
  ['oneshot', 'drop', 'oneshot', 0],
  // The sides are comparable, and a stream costs more than the datagrams that `oneshot` stands in for.
  ['oneshot', 'auto', 'stream', 1],
])(
  'a partition on %s of the kind %s against `auto` on %s exits %i',
  async ([before, kind, after, exitCode]) => {
    const cwd = createTestFolder();
    const runPartition = async (transport, partitionKind) => {
      const faults = `[{ fault: partition, kind: ${partitionKind}, at: 5s, for: 1s }]`;
      writeTestFiles(cwd, {
        'a.yaml': `heartbeat: { transport: ${transport} }\nduration: 20s\nfaults: ${faults}\n`,
      });
      await flatline([...RUN, '-d', 'fixed:5s', '--name', `${transport}-${partitionKind}`], { cwd });
      return `${transport}-${partitionKind}`;
    };
    const sides = [await runPartition(before, kind), await runPartition(after, 'auto')];
    expect((await flatline(['compare', ...sides], { cwd })).exitCode).toBe(exitCode);
  },
);

test('annotates a lost scenario, and fails it until the printed command accepts it', async () => {
  const cwd = folderWithScenario();
  writeTestFiles(cwd, { 'b.yaml': SMALL_TEST_SCENARIO });
  await flatline([...RUN, './b.yaml', '--update-baseline'], { cwd });
  await flatline(RUN, { cwd });
  expect(await compareOnGitHub(cwd, '--no-fail-on-uncompared')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('::warning title=NOT COMPARED b::'),
  });
  expect(await compareOnGitHub(cwd)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('::error title=NOT COMPARED b::'),
    summary: expect.stringMatching(/^# FAIL[\s\S]*❌ b: [\s\S]*--update-baseline/),
  });

  const saved = await runPrintedCommand(await compareOnGitHub(cwd), cwd);
  expect([saved.exitCode, saved.stderr]).toEqual([0, expect.stringContaining('dropped b,')]);
  expect(await compareOnGitHub(cwd)).toMatchObject({ exitCode: 0 });
});

test('puts a regression and an error into the job summary, but leaves --markdown to the workflow', async () => {
  const cwd = folderWithScenario();
  await flatline([...RUN, '--trials', '8', '-d', 'fixed:timeout=500ms', '--update-baseline'], { cwd });
  await flatline([...RUN, '--trials', '8', '-d', 'fixed:timeout=1500ms'], { cwd });
  expect(await compareOnGitHub(cwd)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^::error title=WORSE a::.*detection time/m),
    summary: expect.stringContaining('❌ worse'),
  });
  expect(await compareOnGitHub(cwd, '--markdown')).toMatchObject({ exitCode: 1, summary: '' });

  await flatline(RUN, { cwd });
  expect(await compareOnGitHub(cwd)).toMatchObject({
    exitCode: 64,
    summary: expect.stringContaining('not-comparable'),
  });
});

test('compare adds a new scenario to its baseline, but none that is timed for its detector', async () => {
  const cwd = folderWithScenario();
  writeTestFiles(cwd, { 'b.yaml': { ...SMALL_TEST_SCENARIO, name: 'b' } });
  const flags = ['--simulate', '--trials', '2', '--reporter', 'json', '-d', 'fixed:300ms'];
  const listSaved = () =>
    JSON.parse(readFileSync(join(cwd, 'flatline-baseline.json'), 'utf8')).scenarios.map(({ name }) => name);
  await flatline(['run', './a.yaml', ...flags, '--update-baseline'], { cwd });
  const [first] = listSaved();
  await flatline(['run', './a.yaml', './b.yaml', 'ci-crash', ...flags], { cwd });
  const { stdout } = await flatline(['compare', 'latest', '--baseline', '--update-baseline', '--json'], {
    cwd,
  });
  expect(JSON.parse(stdout).onlyB).toEqual(['b', 'ci-crash']);
  expect(listSaved().toSorted()).toEqual([first, 'b'].toSorted());
});
