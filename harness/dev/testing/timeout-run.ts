/** Builds the result of a run from a few numbers for each configuration. */
import type { Row } from '../../base/result/row.ts';
import type { Result } from '../../base/result.ts';
import { poissonInterval } from '../../base/stats/intervals.ts';
import { deriveFindings } from '../../judge/scoring/conclusions/findings.ts';
import { replaceRowCrashes, SAMPLE_RUN_RESULT } from './results.ts';

export interface ObservedConfiguration {
  /** The number of hours for which live peers were observed (default: 100). */
  readonly hours?: number;
  /**
   * Detection times in ms, each of which stands for ten crashes. Null means that the crash went undetected,
   * and a list gives the times of several observers.
   */
  readonly times?: readonly (number | null | readonly number[])[];
  readonly falsePositives?: number;
  /** Median detection times by phase. */
  readonly phases?: readonly (number | null)[];
  readonly accuracy?: number;
  readonly error?: string;
}

/** A run of one scenario with a fixed timeout of 1 s, 2 s and so on. Each of its crashes has one observer. */
export function buildTimeoutRun(...settings: readonly ObservedConfiguration[]): Result {
  const [scenario] = SAMPLE_RUN_RESULT.scenarios as [Result['scenarios'][0]];
  const rows = settings.map(
    ({ hours = 100, times = [], falsePositives = 0, phases = [], accuracy = 1, error }, i): Row => ({
      ...replaceRowCrashes(
        {
          ...scenario.rows[0]!,
          label: `fixed timeout=${i + 1}s`,
          metrics: {
            false_positives: { value: falsePositives },
            false_positive_rate: rateOf(falsePositives, hours),
            query_accuracy: { value: accuracy },
            ...(error === undefined && { observed_time: { value: hours } }),
          },
          phases: phases.map((value, phase) => ({
            phase: `phase ${phase}`,
            metrics: { detection_time_p50: { value, n: 3 } },
          })),
        },
        Array.from({ length: 10 }, () => times.map((time) => (Array.isArray(time) ? time : [time]))).flat(),
      ),
      ...(error !== undefined && { error }),
    }),
  );
  const changed = {
    ...SAMPLE_RUN_RESULT,
    simulationSpeed: 1000,
    scenarios: [{ ...scenario, invalid: [], rows }],
  };
  return { ...changed, findings: deriveFindings(changed) };
}

function rateOf(count: number, hours: number) {
  const { low, high } = poissonInterval(count);
  return { value: count / hours, low: low / hours, high: high / hours };
}
