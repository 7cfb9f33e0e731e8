import { expect, test } from 'vitest';
import { voidDependentPasses } from './prerequisites.ts';

function buildScenario(name, verdicts, more) {
  return {
    name,
    title: name,
    file: `${name}.yaml`,
    cluster: 'real',
    rows: Object.keys(verdicts).map((label) => ({ label })),
    checks: Object.entries(verdicts).map(([row, verdict]) => ({ row, verdict })),
    ...more,
  };
}

test.each([
  ['pass', 'pass', 'pass'],
  ['pass', 'fail', 'fail'],
  ['fail', 'fail', 'fail'],
  ['fail', 'pass', 'inconclusive'],
])(
  'a system that fails idle loses its pass beside one with %s in idle and %s in silent',
  (inIdle, inSilent, concluded) => {
    const [, silent] = voidDependentPasses([
      buildScenario('idle', { hasty: 'fail', neighbour: inIdle }, { faults: [] }),
      buildScenario('silent', { hasty: 'pass', neighbour: inSilent }, { buildsOn: ['idle'] }),
    ]);
    expect(silent.checks.map(({ verdict }) => verdict)).toEqual(['inconclusive', concluded]);
  },
);

test.each([
  ['mine', { buildsOn: ['idle'] }, 'inconclusive'],
  ['silent', { buildsOn: [] }, 'pass'],
  ['silent', {}, 'pass'],
])('a file named %s with %j beside a failed idle: %s', (name, keys, verdict) => {
  const [, dependent] = voidDependentPasses([
    buildScenario('idle', { hasty: 'fail' }, { faults: [] }),
    buildScenario(name, { hasty: 'pass' }, keys),
  ]);
  expect(dependent.checks).toMatchObject([{ verdict }]);
});
