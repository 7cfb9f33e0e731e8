import { expect, test } from 'vitest';
import { describeFindings, formatRunHeadline } from '../../../../reports/findings/index.ts';
import { buildRankedTables } from '../../../../reports/sections/ranked-table.ts';
import { poissonInterval } from '../../../base/stats/intervals.ts';
import { HOUR } from '../../../base/util/units.ts';
import { SAMPLE_RUN_RESULT } from '../../../dev/testing/results.ts';
import { buildTimeoutRun } from '../../../dev/testing/timeout-run.ts';
import { groupScenarios } from '../totals/summary.ts';
import { deriveFindings } from './findings.ts';

const [ranked] = buildTimeoutRun({ times: [500], falsePositives: 900 }, { times: [1500] }).scenarios;

/** Each trial observes 6 link-minutes and one crash. `counts` has the false positives by row and trial. */
function buildShortScenario(cluster, counts, detection = 250) {
  const rows = counts.map((ofTrials, i) => {
    const hours = ofTrials.length / 10;
    const count = ofTrials.reduce((a, b) => a + b);
    const { low, high } = poissonInterval(count);
    const row = ranked.rows[i];
    return {
      ...row,
      trials: {
        ...row.trials,
        falsePositives: ofTrials.map((inTrial) => [inTrial]),
        detection: ofTrials.map(() => [detection]),
      },
      figures: {
        ...row.figures,
        typical: detection,
        falsePositives: count,
        observedTime: hours * HOUR,
        perHour: { value: count / hours, low: low / hours, high: high / hours },
      },
    };
  });
  return {
    ...ranked,
    name: 'short',
    id: `short.${cluster}`,
    cluster,
    repeats: ranked.id,
    rows,
    warnings: [],
  };
}

/** In a simulated trial, `fixed 1s` has 18 to 26 false positives, and the winner `fixed 2s` none. */
function buildRun(liveCounts, { trials = 99, detection = 250, isHarsher = undefined, invalid = [] } = {}) {
  const simulated = [Array.from({ length: trials }, (_, i) => 18 + (i % 9)), Array(trials).fill(0)];
  const live = liveCounts.map((count) => [count]);
  const scenarios = [
    { ...ranked, cluster: 'simulated' },
    { ...buildShortScenario('simulated', simulated), isHarsher, invalid },
    { ...buildShortScenario('live', live, detection), isHarsher },
  ];
  return { ...SAMPLE_RUN_RESULT, scenarios, findings: deriveFindings({ ...SAMPLE_RUN_RESULT, scenarios }) };
}

function describeLiveRun(run) {
  const { text, more } = describeFindings(run).find(({ kind }) => kind === 'repeated live');
  return `${text} ${more}`;
}

function listLiveCells({ scenarios, findings }) {
  const [{ columns, rows }] = buildRankedTables(groupScenarios(scenarios)[0], { findings });
  const column = columns.findIndex(({ head }) => head.includes('live'));
  return rows.map(({ cells }) => cells[column]);
}

test('a live trial that looks like the simulated ones is no disagreement', () => {
  const run = buildRun([27, 0]);
  expect(describeLiveRun(run)).toBe(
    'The live run found no disagreement with the simulator. In 6 link-minutes, it had 27 false positives in all (simulated: 22). That is too short to confirm the budget for fixed 2s.',
  );
  expect(listLiveCells(run)).toEqual([{ text: '0 (0)' }, { text: '27 (22)' }]);
  expect(formatRunHeadline(run)).not.toContain('exceeds');
});

test.each([44, 2])('%i false positives instead of 22 are a disagreement', (count) => {
  const run = buildRun([count, 0]);
  expect(describeLiveRun(run)).toContain(
    `disagrees with the simulator for fixed 1s. fixed 1s had ${count} false positives instead of 22.`,
  );
  expect(listLiveCells(run).map(({ verdict }) => verdict)).toEqual([undefined, 'warning']);
});

test('a simulator that delivers the wrong faults disagrees, instead of being left out', () => {
  const run = buildRun([44, 0], { invalid: ['a fault was not delivered'] });
  expect(describeLiveRun(run)).toContain('disagrees with the simulator for fixed 1s');
});

test('a detection time disagrees only beyond the noise of real timers', () => {
  expect(describeLiveRun(buildRun([22, 0], { detection: 260 }))).toContain('no disagreement');
  expect(describeLiveRun(buildRun([22, 0], { detection: 400 }))).toContain(
    'fixed 2s was slower live on average (p50 0.40 s instead of 0.25 s).',
  );
});

test('a situation is harsh on purpose, so no budget applies to it', () => {
  const run = buildRun([22, 2]);
  const scenarios = run.scenarios.map((each) =>
    each.cluster === 'live' ? { ...each, isSituation: true } : each,
  );
  expect(formatRunHeadline({ ...run, scenarios })).not.toContain('exceeds the budget in');
});

test('the headline says that a live scenario proves the winner over budget', () => {
  expect(formatRunHeadline(buildRun([22, 2]))).toContain(
    'fixed 2s exceeds the budget in short (live), with 20 false positives per link-hour.',
  );
});

test('a harsher scenario does not judge the budget, but still checks the simulator', () => {
  const run = buildRun([22, 9], { isHarsher: true });
  expect(formatRunHeadline(run)).not.toContain('exceeds');
  expect(describeLiveRun(run)).toMatch(/disagrees with the simulator for fixed 2s.*no budget applies/);
});

test('too few simulated trials confirm nothing', () => {
  expect(describeLiveRun(buildRun([22, 0], { trials: 5 }))).toMatch(
    /^The live run is too short to confirm or contradict.*too little data to compare fixed 2s and fixed 1s/,
  );
});
