/** Raises the warnings that a user lists to the level `fail`, before the run starts. */
import type { PlannedScenario } from '../../base/model.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { PROGRAM_WARNING_IDS } from '../../base/result/program-warnings.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { isCauseEntry } from '../../judge/failures/cause-entry.ts';
import { nameExpectation, nameThreshold } from '../../judge/scoring/checks/names.ts';
import type { LoadedConfig } from './config.ts';
import { rejectUnknownParts, rejectUnknownScenarioNames, splitLists } from './known-failures.ts';

const ALL = 'all';
const WHERE = 'warnings to fail on';

/** Throws if an entry names neither a rule, a warning, a scenario nor a check. */
export async function rejectUnknownWarnings(
  listed: readonly string[],
  scenarios: readonly { readonly name: string }[],
  where: string = WHERE,
): Promise<void> {
  const entries = splitLists(listed).filter((entry) => entry !== ALL);
  const tooNarrow = entries.find((entry) => isCauseEntry(entry) || entry.split('/').length > 2);
  if (tooNarrow !== undefined)
    throw new FlatlineError('unknown-name', `"${tooNarrow}" names a cause or an end, not a warning`, {
      where,
      fix: 'write a rule, a scenario, scenario/check or all',
    });
  await rejectUnknownScenarioNames(entries, scenarios, where);
}

/** @param listed the entries of the flag or of `run()`, which apply to all projects */
export function raiseWarnings(
  scenarios: readonly PlannedScenario[],
  config: LoadedConfig | undefined,
  listed: readonly string[],
): PlannedScenario[] {
  return scenarios.map((planned) => {
    const project = config?.projects?.find(({ name }) => name === planned.project);
    const entries = splitLists([...(project?.failOnWarnings ?? []), ...listed]);
    if (entries.length === 0) return planned;
    for (const entry of entries.filter((other) => other.startsWith(`${planned.name}/`)))
      rejectUnknownParts(entry, planned.name, scenarios, WHERE);
    return raiseInScenario(planned, entries);
  });
}

function raiseInScenario(planned: PlannedScenario, entries: readonly string[]): PlannedScenario {
  const { name, checks, again, scenario } = planned;
  const used = new Set<string>();
  const isListed = (check: string): boolean => {
    const entry = [ALL, name, check, `${name}/${check}`].find((other) => entries.includes(other));
    if (entry !== undefined) used.add(entry);
    return entry !== undefined;
  };
  const raise = <Check extends { readonly level: 'fail' | 'warn' }>(
    check: Check,
    checkName: string,
  ): Check => (check.level === 'warn' && isListed(checkName) ? { ...check, level: 'fail' } : check);
  const raised = {
    thresholds: checks.thresholds.map((check) => raise(check, nameThreshold(check))),
    // A search would shrink the violation to a file that only warns when it is replayed.
    expectations: checks.expectations.map((check) =>
      scenario.chaos && check.rule ? check : raise(check, nameExpectation(check)),
    ),
    failingWarnings: PROGRAM_WARNING_IDS.filter(isListed),
  };
  if (used.size === 0) return planned;
  const isCommand = !again.startsWith('run(');
  const flag = `--fail-on-warnings ${quoteShellArgument([...used].join(','))}`;
  return { ...planned, checks: raised, again: isCommand ? `${again} ${flag}` : again };
}
