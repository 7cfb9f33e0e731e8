import { expect, test } from 'vitest';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { groupLinksByFaults } from './link-groups.ts';
import { groupScenarios } from './summary.ts';

test('links share a group if their faults differ only in crashes and start times', () => {
  const faults = [
    { fault: 'pause', node: 'n1', at: '1s', for: '1s' },
    { fault: 'pause', node: 'n2', at: '3s', for: '1s' },
    { fault: 'partition', from: 'observer', to: 'n3', for: '1s' },
    { fault: 'crash', node: 'n4', at: '5s' },
  ];
  const { plans } = planTestTrials({
    topology: { shape: 'star', senders: 5 },
    phases: [{ name: 'all', for: '10s', faults }],
  });
  const senders = groupLinksByFaults(plans[0]).map((names) => names.map((name) => name.slice(0, 2)));
  expect(senders).toEqual([['n1', 'n2'], ['n3'], ['n4', 'n5']]);
});

/** Two losses in a row come 8.6 times an hour on the bad link, and four 0.02 times. */
const LOSS = { fault: 'loss', from: 'n1', rate: '5%' } as const;
const CLUSTER = {
  heartbeat: { interval: '1s' },
  topology: { shape: 'star', senders: 30 },
  detectors: ['fixed:timeout=2500ms|4500ms'],
} satisfies Partial<ScenarioInput>;

test('a lossy link fails a limit per link that the average meets, but not one per cluster', async () => {
  const { checks, rows, warnings } = await scoreSimulatedScenario({
    ...CLUSTER,
    duration: '3h',
    background: [LOSS],
    thresholds: { false_positive_rate: ['< 1/h', '< 30/h per cluster'] },
  });
  expect(rows[0].figures.perHour.high).toBeLessThan(1);
  expect(checks.map(({ verdict }) => verdict)).toEqual(['fail', 'pass', 'pass', 'pass']);
  expect(checks[0].why).toMatch(/ on n1\b.*although all links average/);
  expect(checks[0].measured.low).toBeGreaterThan(3);
  expect(checks[0].measured.low).toBeLessThan(8.6);
  expect(warnings.map(({ id }) => id)).not.toContain('links-over-budget');
});

test('a lossy link fails only the limit of the phase in which it is lossy', async () => {
  const { checks } = await scoreSimulatedScenario({
    ...CLUSTER,
    detectors: ['fixed:timeout=2500ms'],
    phases: [
      { name: 'calm', for: '1h' },
      { name: 'lossy', for: '2h', faults: [LOSS] },
    ],
    thresholds: { 'false_positive_rate{phase:calm}': '< 1/h', 'false_positive_rate{phase:lossy}': '< 1/h' },
  });
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
});

test('a configuration whose lossy link exceeds the budget is ruled out', async () => {
  const scenario = await scoreSimulatedScenario({ ...CLUSTER, duration: '3h', background: [LOSS] });
  const [group] = groupScenarios([scenario]);
  expect(group.configurations.map(({ flaw }) => flaw)).toEqual(['links over budget', undefined]);
  expect(scenario.warnings.find(({ id }) => id === 'links-over-budget').message).toMatch(/2500ms .* on n1\b/);
});

test.each([
  // The link has 8.6 false positives an hour, and its interval is about ±2 after 10 hours.
  ['10h', '< 9/h', 'inconclusive', false],
  ['10h', '< 20/h', 'pass', false],
  // Nine false positives at the limit are too few to hold the link to its upper bound.
  ['1h', '< 9/h', 'pass', true],
])('after %s, a limit of %s on each link is a %s', async (duration, limit, verdict, isPartlyProven) => {
  const { checks } = await scoreSimulatedScenario({
    ...CLUSTER,
    topology: { shape: 'star', senders: 5 },
    detectors: ['fixed:timeout=2500ms'],
    duration,
    background: [LOSS],
    thresholds: { false_positive_rate: limit },
  });
  expect([checks[0].verdict, checks[0].provenPerLink > 9]).toEqual([verdict, isPartlyProven]);
  expect(checks[0].why.includes('Single links are proven only below')).toBe(isPartlyProven);
});

test('a curve has the worst links of a plain run of its setting', async () => {
  const scenario = { ...CLUSTER, duration: '1h', background: [LOSS] };
  const { rows, curves } = await scoreSimulatedScenario(scenario, {}, { hasCurves: true });
  const point = curves[0].points.find(({ margin }) => margin === 2500);
  expect(point.worstLinks.links).toMatch(/^n1\b/);
  expect(point.worstLinks.rate).toBeCloseTo(30 * rows[0].figures.perHour.value, 1);
  expect(point.worstLinks.rate).toBeCloseTo(rows[0].worstLinks.rate, 1);
  // A curve has its own blocks of time, so its bounds differ from those of the row.
  expect(point.worstLinks.low).toBeGreaterThan(1);
  expect(point.worstLinks.low).toBeLessThan(8.6);
});
