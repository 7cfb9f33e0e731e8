/** Says what an interrupted fit has found. */
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { unique } from '../../base/stats/arrays.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { formatFittedArgument } from './candidates.ts';
import { formatPlannedBudget, type PlannedGroup } from './group-plan.ts';

export function describeBestSoFar(groups: readonly PlannedGroup[]): string {
  const searches = groups.flatMap((group) =>
    group.budgets.flatMap((budget) => {
      const conditions = [...formatPlannedBudget(budget), ...(groups.length > 1 ? [nameGroup(group)] : [])];
      return budget.searches
        .filter(({ reasonNotToFit }) => !reasonNotToFit)
        .map(({ candidate, progress }) => ({ candidate, conditions, best: progress.status?.best }));
    }),
  );
  if (!searches.some(({ best }) => best)) return 'The fit had not found a setting yet.';
  const lines = searches.map(({ candidate, conditions, best }) => {
    const setting = best ? `-d ${quoteShellArgument(formatFittedArgument(candidate, best))}` : 'none yet';
    return `  ${[candidate.label, ...conditions].join(', ')}: ${setting}`;
  });
  return ['Best settings so far (unconfirmed: they may exceed the budget on other trials):', ...lines].join(
    '\n',
  );
}

function nameGroup({ members }: PlannedGroup): string {
  const names = unique(members.map(({ project, name }) => project ?? name));
  return `${names.join(' + ')} every ${formatDuration(members[0]!.scenario.heartbeat.interval)}`;
}
