import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  createTestFolder,
  createTestProjectFolder,
  loadTestProjectConfig,
  planProjectScenarios,
  SMALL_TEST_SCENARIO,
  selectProjectScenariosAndTraces,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';
import type { ConfigInput } from './config.ts';
import { formatScenarioRefTitle, resolveScenarioRefs, type ScenarioSelection } from './projects.ts';
import { planScenarioRefs, rejectUnmatchedThresholds } from './select.ts';

async function titles(folder: string, wanted: Partial<ScenarioSelection> = {}): Promise<string[]> {
  return (await resolveScenarioRefs(await loadTestProjectConfig(folder), { named: [], ...wanted })).map(
    formatScenarioRefTitle,
  );
}

const including = (text: string) => expect.stringContaining(text);

describe('selects', () => {
  test('everything in the projects, each file once, and files of a glob by name', async () => {
    const all = await titles(createTestProjectFolder());
    expect(all.slice(0, 4)).toEqual(['virtual › a', 'virtual › b', 'virtual › crash', 'real › a']);
    expect(all.slice(4)).toContain('real › crash-after-heal');
  });

  test.each<[Partial<ScenarioSelection>, string[]]>([
    [{ projects: ['virtual'] }, ['virtual › a', 'virtual › b', 'virtual › crash']],
    [{ named: ['a'] }, ['virtual › a', 'real › a']],
    [{ named: ['a', 'b'], projects: ['virtual'] }, ['virtual › a', 'virtual › b']],
    [{ grep: /l › [ab]$/ }, ['virtual › a', 'virtual › b', 'real › a']],
    [{ grepInvert: /real|crash$/ }, ['virtual › a', 'virtual › b']],
    [{ grep: /› a$/, grepInvert: /real/ }, ['virtual › a']],
    [{ named: ['a'], grep: /real/ }, ['real › a']],
  ])('what matches %j', async (wanted, expected) => {
    expect(await titles(createTestProjectFolder(), wanted)).toEqual(expected);
  });

  test('a scenario by its path', async () => {
    const folder = createTestProjectFolder();
    expect(await titles(folder, { named: [join(folder, 'scenarios/b.yaml')] })).toEqual(['virtual › b']);
  });

  test('any scenario by name if the configuration has no projects', async () => {
    const folder = createTestFolder();
    writeTestConfigFile(folder, { reporters: ['csv'] });
    expect(await titles(folder, { named: ['crash'] })).toEqual(['crash']);
    await expect(titles(folder)).rejects.toThrow(expect.objectContaining({ code: 'missing-value' }));
    await expect(titles(folder, { projects: ['a'] })).rejects.toThrow(
      expect.objectContaining({ code: 'unknown-name', where: 'flag --project' }),
    );
  });
});

test('a cluster from the command line replaces that of every project', async () => {
  const config = await loadTestProjectConfig(createTestProjectFolder());
  const all = await resolveScenarioRefs(config, { named: [], cluster: 'simulated' });
  expect([...new Set(all.map(({ cluster }) => cluster))]).toEqual(['simulated']);
  expect(all.map(formatScenarioRefTitle)).toContain('real › a');
  // A named scenario that is in both a live and a simulated project runs only once.
  const named = await resolveScenarioRefs(config, { named: ['a'], cluster: 'simulated' });
  expect(named.map(formatScenarioRefTitle)).toEqual(['virtual › a']);
});

test('runs scenarios that no project contains, if they are named', async () => {
  const selected = await planProjectScenarios(createTestProjectFolder(), {
    wanted: { named: ['a', 'steady'] },
    flags: { trials: 1 },
  });
  expect(selected.map(({ title }) => title)).toEqual(['virtual › a', 'real › a', 'steady']);
});

test.each<[Partial<ScenarioSelection>, object]>([
  [
    { projects: ['virtul'] },
    {
      message: including('did you mean "virtual"?'),
      where: 'flag --project',
      fix: including('virtual, real'),
    },
  ],
  [{ named: ['aa'] }, { message: including('did you mean "a"?'), fix: including('a, b, crash') }],
  [{ projects: ['virtual'], suite: 'systems' }, { where: 'flag --suite' }],
  [{ grepInvert: /./ }, { where: 'flag --grep-invert', fix: including('virtual › a, ') }],
  [{ grep: /zzz/ }, { where: 'flag --grep', fix: including('virtual › a, ') }],
])('rejects a selection that matches nothing: %j', async (wanted, error) => {
  await expect(titles(createTestProjectFolder(), wanted)).rejects.toThrow(
    expect.objectContaining({ code: 'unknown-name', ...error }),
  );
});

const place = (key: string) => `flatline.config.ts, projects[0].${key}`;

test.each<[NonNullable<ConfigInput['projects']>[number], object]>([
  [
    { name: 'a', scenarios: ['crsh'] },
    { code: 'unknown-name', message: including('"crash"'), where: place('scenarios[0]') },
  ],
  [
    { name: 'a', scenarios: ['no/*.yaml'] },
    { code: 'file-not-found', where: place('scenarios[0]') },
  ],
  [{ name: 'a', scenarios: ['crash'], detectors: ['fixed:5'] }, { where: place('detectors') }],
  [
    { name: 'a', scenarios: ['crash'], detectors: ['fxed'] },
    { message: including('did you mean "fixed"?'), where: place('detectors') },
  ],
  [
    { name: 'a', scenarios: ['crash'], thresholds: { false_positive_rat: '< 1/h' } },
    { message: including(`${place('thresholds.false_positive_rat')}: `) },
  ],
])('rejects the project %j and shows the place', async (project, error) => {
  await expect(planProjectScenarios(createTestProjectFolder({ projects: [project] }))).rejects.toThrow(
    expect.objectContaining(error),
  );
});

describe('a scenario of a project', () => {
  test('runs with the settings of the project, and is repeated by naming the project', async () => {
    const [a] = await planProjectScenarios(createTestProjectFolder(), { wanted: { named: ['a'] } });
    expect(a).toMatchObject({
      id: 'virtual.a',
      title: 'virtual › a',
      project: 'virtual',
      cluster: 'simulated',
      seed: 7,
    });
    expect(a!.trials.length).toBe(3);
    expect(a!.again).toMatch(/ run a --seed 7 --project virtual --simulate$/);
  });

  test('runs with the settings of flags, if there are any, and is repeated with these flags', async () => {
    const wanted = { projects: ['virtual'], named: ['a'] };
    const [a] = await planProjectScenarios(createTestProjectFolder(), {
      wanted,
      flags: { seed: 1, observe: 20_000, jobs: 2 },
    });
    expect(a).toMatchObject({ seed: 1, jobs: 2 });
    expect(a!.trials.length).toBe(5);
    expect(a!.again).toMatch(/ run a --seed 1 --project virtual --simulate 20s$/);
  });

  test('has the same faults in every project with the same seed', async () => {
    const flags = { seed: 5, trials: 1 };
    const [one, other] = await planProjectScenarios(createTestProjectFolder(), {
      wanted: { named: ['a'] },
      flags,
    });
    expect(one!.planOf(0).faultEvents).toEqual(other!.planOf(0).faultEvents);
  });

  test('runs once for each repetition, with increasing seeds in its name', async () => {
    const wanted = { projects: ['virtual'], named: ['a'] };
    const refs = await resolveScenarioRefs(await loadTestProjectConfig(createTestProjectFolder()), wanted);
    const { scenarios: all } = await planScenarioRefs(refs, { trials: 1 }, 3);
    expect(all.map(({ id, seed }) => [id, seed])).toEqual([
      ['virtual.a.s7', 7],
      ['virtual.a.s8', 8],
      ['virtual.a.s9', 9],
    ]);
    expect(all[2]).toMatchObject({ title: 'virtual › a, seed 9' });
    expect(all[2]!.again).toMatch(/--seed 9 /);
    expect(new Set(all.map(({ planOf }) => JSON.stringify(planOf(0).faultEvents))).size).toBe(3);
  });

  test('cannot have the same name as another in that project', async () => {
    const folder = createTestProjectFolder({
      projects: [{ name: 'p', scenarios: ['scenarios/a.yaml', 'more/a.yaml'] }],
    });
    writeTestFiles(folder, { 'more/a.yaml': SMALL_TEST_SCENARIO });
    await expect(planProjectScenarios(folder)).rejects.toThrow(
      expect.objectContaining({
        code: 'conflicting-options',
        where: expect.stringMatching(/scenarios\/a\.yaml and .*more\/a\.yaml$/),
      }),
    );
  });
});

describe('thresholds', () => {
  const thresholdsIn = async (folder: string, named: string[] = []) =>
    (await planProjectScenarios(folder, { wanted: { named } }))[0]!.checks.thresholds;

  test('come from the scenario, the configuration and the project', async () => {
    const folder = createTestProjectFolder({
      thresholds: { false_positive_rate: '< 9/h' },
      projects: [
        { name: 'p', scenarios: ['scenarios/a.yaml'], thresholds: { detection_time: 'p(50) < 1s' } },
      ],
    });
    writeTestFiles(folder, { 'scenarios/a.yaml': { ...SMALL_TEST_SCENARIO, thresholds: { missed: '< 1' } } });
    const thresholds = await thresholdsIn(folder);
    expect(thresholds.map(({ text, where }) => `${where.replace(/.*\//, '')} ${text}`)).toEqual([
      expect.stringMatching(/^a\.yaml:\d+:\d+ missed < 1$/),
      'flatline.config.ts, thresholds.false_positive_rate false_positive_rate < 9/h',
      'flatline.config.ts, projects[0].thresholds.detection_time detection_time p(50) < 1s',
    ]);
  });

  test('of a configuration without projects apply to named scenarios', async () => {
    const folder = createTestFolder();
    writeTestConfigFile(folder, { thresholds: { false_positive_rate: '< 9/h' } });
    const thresholds = await thresholdsIn(folder, ['crash']);
    expect(thresholds.map(({ text }) => text)).toEqual(['false_positive_rate < 9/h']);
    writeTestConfigFile(folder, { thresholds: { false_positive_rat: '< 9/h' } }, 'other.mjs');
    const refs = await resolveScenarioRefs(await loadTestProjectConfig(folder, 'other.mjs'), {
      named: ['crash'],
    });
    await expect(planScenarioRefs(refs, {})).rejects.toThrow('other.mjs, thresholds.false_positive_rat: ');
  });

  test('that the configuration and the project share apply once', async () => {
    const thresholds = { false_positive_rate: '< 9/h' };
    const projects = [{ name: 'p', scenarios: ['scenarios/a.yaml'], thresholds }];
    const found = await thresholdsIn(createTestProjectFolder({ thresholds, projects }));
    expect(found.map(({ text }) => text)).toEqual(['false_positive_rate < 9/h']);
  });

  test('of the configuration are rejected if no project uses their detector', async () => {
    const check = async (detector: string, named: string[]): Promise<void> => {
      const folder = createTestProjectFolder({
        thresholds: { [`false_positives{detector:${detector}}`]: '<= 0' },
        projects: [
          { name: 'p', scenarios: ['scenarios/a.yaml'], detectors: ['chen:alpha=200ms'] },
          { name: 'q', scenarios: ['scenarios/b.yaml'] },
        ],
      });
      const config = (await loadTestProjectConfig(folder))!;
      await rejectUnmatchedThresholds(
        config,
        { named },
        await selectProjectScenariosAndTraces(folder, { wanted: { named } }),
      );
    };
    await expect(check('chn', ['b'])).rejects.toThrow('unknown detector "chn"; did you mean "chen"?');
    // The threshold is accepted, because a project that is not selected uses `chen`.
    await check('chen', ['b']);
    // Only the scenario file names `akka`, and the project replaces the scenario's detectors.
    await expect(check('akka', ['a'])).rejects.toThrow('unknown detector "akka"');
  });

  test('of a scenario can name its own detectors, even if the project replaces them', async () => {
    const projects = [{ name: 'p', scenarios: ['scenarios/c.yaml'], detectors: ['chen'] }];
    const folder = createTestProjectFolder({ projects });
    const withThreshold = (detector: string) =>
      writeTestFiles(folder, {
        'scenarios/c.yaml': {
          ...SMALL_TEST_SCENARIO,
          thresholds: { [`false_positives{detector:${detector}}`]: '<= 0' },
        },
      });
    withThreshold('fixd');
    await expect(planProjectScenarios(folder)).rejects.toThrow(
      'unknown detector "fixd"; did you mean "fixed"?',
    );
    withThreshold('fixed');
    expect(await planProjectScenarios(folder)).toHaveLength(1);
  });
});
