/** Reports a comparison to GitHub Actions. */
import type {
  ComparedScenario,
  CompareResult,
  MetricComparison,
} from '../../harness/judge/compare/result.ts';
import type { Reporter } from '../define.ts';
import { type ComparisonPolicy, describeUncomparedPart } from '../sections/comparison-gaps.ts';
import { formatComparedValue, listComparisonLines } from '../sections/comparison-tables.ts';
import { type Annotation, renderGitHubOutput } from './output.ts';

export function createGitHubComparisonReporter({ isFailure }: ComparisonPolicy): Reporter<CompareResult> {
  return {
    render(report, options) {
      const { result } = report;
      const uncompared = result.uncompared.map(
        (part): Annotation => ({
          kind: isFailure(part) ? 'error' : 'warning',
          title: `NOT COMPARED ${part.scenario}`,
          message: describeUncomparedPart(part, result),
        }),
      );
      const regressions = result.scenarios.flatMap(annotateRegressions);
      return renderGitHubOutput(report, [...regressions, ...uncompared], options);
    },
  };
}

function annotateRegressions(scenario: ComparedScenario): Annotation[] {
  return [
    ...annotate(scenario, 'WORSE', ({ verdict }) => verdict === 'worse'),
    ...annotate(scenario, 'INCONCLUSIVE', ({ looksWorse }) => looksWorse === true),
  ];
}

function annotate(
  scenario: ComparedScenario,
  title: string,
  isSelected: (comparison: MetricComparison) => boolean,
): Annotation[] {
  const lines = listComparisonLines(scenario)
    .filter(({ comparison }) => isSelected(comparison))
    .map(({ row, comparison }) => {
      const values = [comparison.a, comparison.b].map((value) => formatComparedValue(comparison, value));
      return `${row}: ${comparison.label}: ${values.join(' → ')}`;
    });
  if (lines.length === 0) return [];
  return [{ kind: 'error', title: `${title} ${scenario.name}`, message: lines.join('\n') }];
}
