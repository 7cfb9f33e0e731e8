import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues, withClusterSize } from '../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../catalogue/systems/model/figures.ts';
import { listCountedFailovers, readFailoverResults } from './data.ts';
import { EXEMPTIONS, findExemption, findSideOfRange } from './model-range.ts';

const measured = readFailoverResults(join(packageRoot(), 'docs', 'failovers.json'));

/** Returns the measured faults whose detection time lies outside a model's range. A shutdown is announced. */
function listOutliers(name: string, model = systems[name]) {
  const figures = predictFigures(withClusterSize(model, systems[name].run.members));
  const { trials } = measured.find(({ system }) => system === name);
  return ['killed', 'silent', 'isolated']
    .flatMap((kind) => listCountedFailovers(trials, kind))
    .map(({ kind, noticed }) => ({ kind, noticed, side: findSideOfRange(noticed, figures) }))
    .filter(({ side }) => side !== 'within');
}

test.each(measured.map(({ system }) => system))(
  'the real %s detects within the range of its model',
  (name) => {
    expect(listOutliers(name).filter(({ kind, side }) => !findExemption(name, kind, side))).toEqual([]);
  },
);

test.each(EXEMPTIONS)('$system needs its exemption: $cause', (exemption) => {
  const used = listOutliers(exemption.system).map(({ kind, side }) =>
    findExemption(exemption.system, kind, side),
  );
  expect(used).toContain(exemption);
});

test.each([
  [500, 'late'],
  [2000, 'early'],
])('a model of etcd with an election timeout of %d ms finds the real one %s', (timeout, side) => {
  const values = { ...getDefaultSettingValues(systems.etcd), 'election-timeout': timeout };
  const outliers = listOutliers('etcd', { ...systems.etcd, model: () => systems.etcd.model(values) });
  expect(new Set(outliers.map((outlier) => outlier.side))).toEqual(new Set([side]));
});
