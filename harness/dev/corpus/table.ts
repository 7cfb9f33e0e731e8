/** Renders the results of current library releases as a page of the manual. */
import { renderMarkdownTable } from '../reference/markdown.ts';
import type { CurrentRelease } from './current-releases.ts';

export interface TestedRelease {
  readonly release: CurrentRelease;
  /** The verdict of each scenario that ran, by its name. */
  readonly verdicts: Readonly<Record<string, string>>;
}

/** @param date the day of the run, such as `2026-12-26` */
export function renderLibrariesPage(tested: readonly TestedRelease[], date: string): string {
  const head = ['release', 'setup', 'result', 'bug or design', 'command'];
  return `# Heartbeats of libraries

Each release ran the suite [\`connection\`](connections.md) once, on ${date}, with an interval and a timeout of a few seconds.
Scenarios that do not apply to a library are not counted. A warning marks behaviour that is allowed, but avoidable.
[Toxiproxy differs from a real network](connections.md#what-toxiproxy-cannot-imitate).

Run the commands in a clone of flatline. \`npm run libraries\` generates this page.

${renderMarkdownTable(head, tested.map(toCells)).trimEnd()}
`;
}

function toCells(tested: TestedRelease): string[] {
  const { name, packages, setup } = tested.release;
  const versions = Object.entries(packages).map(([library, version]) => `${library} ${version}`);
  const command = `\`npm run libraries -- ${name}\``;
  return [versions.join(', '), setup, describeVerdicts(tested), describeCauses(tested), command];
}

function listScenariosWith(verdict: string, { verdicts }: TestedRelease): string[] {
  return Object.keys(verdicts).filter((scenario) => verdicts[scenario] === verdict);
}

function formatScenarioNames(scenarios: readonly string[]): string {
  return scenarios.map((scenario) => `\`${scenario}\``).join(', ');
}

function describeVerdicts(tested: TestedRelease): string {
  const verdicts = Object.values(tested.verdicts);
  const others = [...new Set(verdicts)]
    .filter((verdict) => verdict !== 'pass')
    .toSorted()
    .map((verdict) => `${verdict}: ${formatScenarioNames(listScenariosWith(verdict, tested))}`);
  return [`${listScenariosWith('pass', tested).length} of ${verdicts.length} passed`, ...others].join('; ');
}

/** Explains only the failures of this run, and says so if nobody has looked into one. */
function describeCauses(tested: TestedRelease): string {
  const failed = listScenariosWith('fail', tested);
  const { causes } = tested.release;
  const sentences = causes.flatMap(({ scenarios, text }) => {
    const explained = scenarios.filter((scenario) => failed.includes(scenario));
    return explained.length > 0 ? [`${formatScenarioNames(explained)}: ${text}`] : [];
  });
  const unexplained = failed.filter((name) => !causes.some(({ scenarios }) => scenarios.includes(name)));
  if (unexplained.length > 0) sentences.push(`${formatScenarioNames(unexplained)}: Not investigated.`);
  return sentences.join(' ');
}
