/**
 * `npm run backtest-prometheus` prints the comparison that docs/evidence/prometheus.md describes, computed
 * from the first week of each backtest network.
 */
import { EXIT_CODES } from '../../base/util/errors.ts';
import { logToStderr, printAndSavePage } from '../scripts.ts';
import { generateBacktestNetwork, PUBLISHED_BACKTEST_NETWORKS } from './networks.ts';
import {
  compareTraceWithPrometheus,
  renderTraceVsPrometheusTable,
  type TraceVsPrometheusOutcome,
} from './prometheus.ts';

const comparisons: TraceVsPrometheusOutcome[] = [];
for (let i = 0; i < PUBLISHED_BACKTEST_NETWORKS.networks; i++) {
  const { kind, halves } = generateBacktestNetwork(
    PUBLISHED_BACKTEST_NETWORKS.first + i,
    PUBLISHED_BACKTEST_NETWORKS.days,
  );
  const networkComparisons = await compareTraceWithPrometheus(halves[0]);
  const wrong = networkComparisons.filter(
    ({ contradicts, isWithinBounds }) => contradicts || !isWithinBounds,
  );
  logToStderr(
    `${i + 1} of ${PUBLISHED_BACKTEST_NETWORKS.networks}: ${kind}${wrong.length > 0 ? `, wrong: ${JSON.stringify(wrong)}` : ''}`,
  );
  if (wrong.length > 0) process.exitCode = EXIT_CODES.failed;
  comparisons.push(...networkComparisons);
}
printAndSavePage(renderTraceVsPrometheusTable(comparisons), undefined);
