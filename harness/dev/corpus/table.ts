/** Renders the results of current library releases as a page of the manual. */
import { renderMarkdownTable } from '../reference/markdown.ts';
import type { CurrentRelease, FailureCause } from './current-releases.ts';

export interface TestedRelease {
  readonly release: CurrentRelease;
  /** The verdict of each scenario that ran, by its name. */
  readonly verdicts: Readonly<Record<string, string>>;
}

const CONCLUSIVE_VERDICTS = ['pass', 'warn', 'fail'];

/** Returns the reasons why a result must not be published. */
export function listPublishingProblems({ release, verdicts }: TestedRelease): string[] {
  if (Object.keys(verdicts).length === 0) return [`${release.name}: no scenario ran`];
  return Object.entries(verdicts).flatMap(([scenario, verdict]) => {
    if (!CONCLUSIVE_VERDICTS.includes(verdict))
      return [`${release.name}: the result of ${scenario} is "${verdict}"; run again on an idle host`];
    const hasCause = release.causes.some(({ scenarios }) => scenarios.includes(scenario));
    if (verdict === 'fail' && !hasCause)
      return [`${release.name}: ${scenario} failed; add its cause to current-releases.ts`];
    return [];
  });
}

/**
 * Throws if a result is invalid, or if a failure has no cause.
 * @param date the day of the run, such as `2026-12-26`
 */
export function renderLibrariesPage(tested: readonly TestedRelease[], date: string): string {
  const problems = tested.flatMap(listPublishingProblems);
  if (problems.length > 0) throw new Error(problems.join('\n'));

  const head = ['release', 'result', 'bug or design', 'command'];
  return `# Heartbeats of libraries

Each release ran the suite [\`connection\`](connections.md) once, on ${date}, with an interval and a timeout of a few seconds.
This is not a ranking: the setups differ, and [Toxiproxy is not a real network](connections.md#what-toxiproxy-cannot-imitate).

${renderMarkdownTable(head, tested.map(toCells)).trimEnd()}

- Run the commands in a clone of flatline, after \`npm ci\`. Without a name, \`npm run libraries\` generates this page.
- A failure is *design* if the library, its maintainers or its protocol document the behaviour, and a *bug* if it is undocumented or a regression. The maintainers may see it differently.
- \`slow-upload\` and \`slow-download\` queue more data than the link carries within the timeout. If your application never does, [accept these failures](ci.md#accept-a-known-failure).
- A warning marks behaviour that is allowed, but avoidable. It depends on when a fault strikes, so it can differ between runs.
- Scenarios that do not apply to a setup are not counted. The [reference](reference/scenarios.md) describes each scenario.

${tested.map(renderSection).join('\n\n')}
`;
}

/** Returns a line such as "15 passed, 1 warned, 2 failed". */
function countVerdicts(tested: TestedRelease): string {
  const labels = { pass: 'passed', warn: 'warned', fail: 'failed' };
  return Object.entries(labels)
    .map(([verdict, label]) => ({ label, count: listScenariosWith(verdict, tested).length }))
    .filter(({ count }) => count > 0)
    .map(({ label, count }) => `${count} ${label}`)
    .join(', ');
}

function toCells(tested: TestedRelease): string[] {
  const { name, library, packages, qualifier } = tested.release;
  const version = `${library} ${packages[library]}`;
  const causes = listObservedCauses(tested).map(
    ({ kind, scenarios }) => `${kind}: ${formatNames(scenarios)}`,
  );
  return [
    qualifier ? `${version} (${qualifier})` : version,
    countVerdicts(tested),
    causes.join('; ') || 'no failure',
    `\`npm run libraries -- ${name}\``,
  ];
}

function renderSection(tested: TestedRelease): string {
  const { library, packages, setup } = tested.release;
  const versions = Object.entries(packages).map(([name, version]) => `\`${name}@${version}\``);
  const items = listObservedCauses(tested).map(
    ({ kind, scenarios, explanation }) => `- **Failed (${kind}):** ${formatNames(scenarios)}. ${explanation}`,
  );
  const warned = listScenariosWith('warn', tested);
  if (warned.length > 0) items.push(`- **Warned:** ${formatNames(warned)}.`);
  const paragraphs = [`## ${library}`, `${setup} Packages: ${versions.join(', ')}.`, items.join('\n')];
  return paragraphs.join('\n\n').trimEnd();
}

/** Returns the causes of the failures of this run, each with only the scenarios that failed. */
function listObservedCauses(tested: TestedRelease): FailureCause[] {
  const failed = listScenariosWith('fail', tested);
  return tested.release.causes
    .map((cause) => ({ ...cause, scenarios: cause.scenarios.filter((name) => failed.includes(name)) }))
    .filter(({ scenarios }) => scenarios.length > 0);
}

function listScenariosWith(verdict: string, { verdicts }: TestedRelease): string[] {
  return Object.keys(verdicts).filter((scenario) => verdicts[scenario] === verdict);
}

function formatNames(scenarios: readonly string[]): string {
  return scenarios.map((scenario) => `\`${scenario}\``).join(', ');
}
