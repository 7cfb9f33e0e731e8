import { expect, test } from 'vitest';
import { Rng } from '../../harness/base/stats/random.ts';
import { pick } from '../../harness/dev/laws/questions.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../harness/dev/testing/results.ts';
import { expectSameWinnersEverywhere } from '../../harness/dev/testing/same-winners.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';

const [CHECK] = SAMPLE_RESULT_WITH_CHECKS.scenarios[0].checks;
const OUTCOMES = [
  { verdict: 'pass' },
  { verdict: 'pass' },
  { verdict: 'pass' },
  { verdict: 'fail', level: 'fail' },
  { verdict: 'fail', level: 'warn' },
  { verdict: 'inconclusive' },
];

/** Draws up to three configurations, in a run from minutes to days, with or without a check. */
function drawRun(random) {
  const hours = pick(random, [0.1, 1, 10, 100, 100]);
  const observed = Array.from({ length: 1 + random.below(3) }, () => ({
    hours,
    times: pick(random, [
      [500, 510],
      [505, 515],
      [900, 950],
      [500, null],
    ]),
    falsePositives: Math.round(hours * pick(random, [0, 0, 0.2, 1, 30])),
  }));
  const run = buildTimeoutRun(...observed);
  const [scenario] = run.scenarios;
  const outcomes = random.below(2) === 0 ? [] : scenario.rows.map(() => pick(random, OUTCOMES));
  const checks = outcomes.map((outcome, i) => ({ ...CHECK, ...outcome, row: scenario.rows[i].label }));
  const changed = { ...run, scenarios: [{ ...scenario, budget: 1, checks }] };
  return {
    result: { ...changed, findings: deriveFindings(changed) },
    context: JSON.stringify({ observed, outcomes }),
  };
}

test('every output names the same winners, and none that violated a check', async () => {
  const random = new Rng(1);
  const counts = [];
  for (let draw = 0; draw < Number(process.env.LAW_DRAWS ?? 40); draw++) {
    const { result, context } = drawRun(random);
    counts.push((await expectSameWinnersEverywhere(result, context)).length);
  }
  expect(counts).toContain(0);
  expect(counts).toContain(1);
  expect(counts).toContain(2);
});
