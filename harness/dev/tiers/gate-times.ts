/** Reports the time of `.ci/run` against its budget. Time depends on the machine, so it never fails the gate. */
import { sumBy } from '../../base/stats/arrays.ts';

interface GateStage {
  readonly name: string;
  readonly seconds: number;
}

/** A ratio, unlike a number of minutes, holds on slow and fast machines. The value is a judgement call. */
const MAX_RATIO_TO_QUICK_TIER = 25;

export function formatGateTimes(stages: readonly GateStage[]): string[] {
  const total = sumBy(stages, ({ seconds }) => seconds);
  const lines = [...stages, { name: 'total', seconds: total }].map(
    ({ name, seconds }) => `${String(seconds).padStart(6)} s  ${name}`,
  );
  const quick = stages.find(({ name }) => name === 'quick');
  if (!quick || !stages.some(({ name }) => name === 'long')) return [...lines, 'The long tier did not run.'];
  const ratio = total / quick.seconds;
  const verdict = ratio > MAX_RATIO_TO_QUICK_TIER ? 'OVER' : 'within';
  return [
    ...lines,
    `The gate took ${ratio.toFixed(1)} times the quick tier: ${verdict} its budget of ${MAX_RATIO_TO_QUICK_TIER}.`,
  ];
}
