import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Row } from '../../../base/result/row.ts';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../../dev/testing/comparisons.ts';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { EventDetectionTally } from '../../scoring/aggregation/events.ts';
import { requireMetric } from '../../scoring/totals/metrics.ts';
import { compareSides } from '../compare.ts';
import type { ComparisonSide } from '../result.ts';

/** Estimates the write metrics of faults whose downtimes are 10 ms apart. The other faults had no effect. */
function measure(
  shortest: Ms,
  outages = 20,
  { faults = outages, kind = 'detected' as 'detected' | 'censored' } = {},
): Row['metrics'] {
  const tally = new EventDetectionTally();
  for (let i = 0; i < outages; i++) tally.add([{ kind, time: shortest + 10 * i }]);
  const evidence = buildTestEvidence({ downtimes: tally.events(), outages: tally.events(), struck: faults });
  const estimate = (quantile: number) => requireMetric('write_downtime').compute(evidence, { quantile });
  return {
    write_downtime_p50: estimate(0.5),
    write_downtime_p99: estimate(0.99),
    write_outages: requireMetric('write_outages').compute(evidence, undefined),
  };
}

const withoutFailover = (faults: number) => measure(33_000, faults, { kind: 'censored' });
const withoutOutage = (faults: number) => measure(0, 0, { faults });

function buildSide(metrics: Row['metrics']): ComparisonSide {
  const side = buildComparisonSide({ etcd: {} }, { cluster: 'real' });
  const scenario = side.scenarios[0]!;
  return { ...side, scenarios: [{ ...scenario, rows: [{ ...scenario.rows[0]!, metrics }] }] };
}

function listVerdicts(a: Row['metrics'], b: Row['metrics']): string[] {
  const { scenarios } = compareSides(buildSide(a), buildSide(b), DEFAULT_TEST_COMPARE_OPTIONS);
  return scenarios[0]!.rows[0]!.comparisons.filter(({ metric }) => metric.startsWith('write_')).map(
    ({ metric, verdict }) => `${metric}: ${verdict}`,
  );
}

test.each([
  ['doubles', measure(5000), measure(10_000), 'worse'],
  ['halves', measure(10_000), measure(5000), 'better'],
  ['stays the same', measure(5000), measure(5020), 'no difference'],
  ['doubles in a single fault', measure(5000, 1), measure(10_000, 1), 'inconclusive'],
  ['starts to outlast every fault', measure(5000), withoutFailover(20), 'worse'],
  ['no longer outlasts the faults', withoutFailover(20), measure(5000), 'better'],
  ['outlasts the only fault', measure(5000), withoutFailover(1), 'inconclusive'],
  ['outlasts every fault, against a single fault', measure(5000, 1), withoutFailover(20), 'inconclusive'],
  ['outlasts every fault on both sides', withoutFailover(20), withoutFailover(20), 'inconclusive'],
  ['appears after every fault', withoutOutage(20), measure(5000), 'worse'],
  ['appears, and outlasts every fault', withoutOutage(20), withoutFailover(20), 'worse'],
  ['disappears', measure(5000), withoutOutage(20), 'better'],
  ['appears after 6 of 100 faults', withoutOutage(6), measure(5000, 6, { faults: 100 }), 'inconclusive'],
])('only the median gets a verdict if write downtime %s', (_, a, b, verdict) => {
  expect(listVerdicts(a, b)).toEqual([`write_downtime_p50: ${verdict}`]);
});

test('two results without any outage get no verdict on write downtime', () => {
  expect(listVerdicts(withoutOutage(20), withoutOutage(20))).toEqual([]);
});

test('a comparison without a median says what each side measured', () => {
  const { scenarios } = compareSides(
    buildSide(measure(5000, 15, { faults: 20 })),
    buildSide(withoutFailover(20)),
    DEFAULT_TEST_COMPARE_OPTIONS,
  );
  expect(scenarios[0]!.rows[0]!.comparisons[0]).toMatchObject({
    label: 'write downtime, p50',
    a: 5070,
    b: null,
    ratio: null,
    evidence:
      '15 outages in 20 faults (old); 20 outages in 20 faults, most of which outlasted the fault (new)',
  });
});

test('a result from before write_downtime gets no verdict on it', () => {
  expect(listVerdicts({ write_outage_p50: { value: 1000 } }, measure(5000))).toEqual([]);
});

test('refuses runs whose clients wrote at different paces, and names the flag', () => {
  const standard = buildSide(measure(5000));
  const scenario = standard.scenarios[0]!;
  const slow = { ...standard, scenarios: [{ ...scenario, content: { ...scenario.content, pace: '89ab' } }] };
  expect(() => compareSides(standard, slow, DEFAULT_TEST_COMPARE_OPTIONS)).toThrow(
    expect.objectContaining({
      code: 'not-comparable',
      message: expect.stringMatching(/differ in pace$/),
      fix: 'compare runs of the same scenario, both with the same --pace or both without',
    }),
  );
  expect(compareSides(slow, slow, DEFAULT_TEST_COMPARE_OPTIONS).scenarios).toHaveLength(1);
});
