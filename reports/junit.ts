import { outcomeOf } from '../harness/base/result/outcome.ts';
import type { Result, ScenarioResult } from '../harness/base/result.ts';
import { escapeXml } from '../harness/base/util/escape.ts';
import { isSpare } from '../harness/judge/scoring/summary.ts';
import { checksOf, evidenceText, type ReportedCheck, showVerdict } from './checks.ts';
import { defineReporter } from './define.ts';
import { headlineOf } from './findings.ts';

/**
 * One suite per scenario. Its first case is the run itself; the others are checks.
 * - An invalid check is an error, because nothing was tested.
 * - An inconclusive check that does not fail the run is skipped: only for skipped cases do both Jenkins and GitLab show a reason.
 * - A warning passes, with its evidence as output.
 *
 * Jenkins' schema has no attributes for file and line, so they are part of the text.
 */
export default defineReporter<Result>({
  description: 'junit.xml: checks as test cases, for CI servers',
  render: ({ result }) => ({ 'junit.xml': document(result) }),
});

interface Case {
  readonly name: string;
  readonly outcome?: Inner;
}

interface Inner {
  readonly tag: 'error' | 'failure' | 'skipped' | 'system-out';
  readonly message?: string;
  readonly text: string;
}

function document(result: Result): string {
  const checks = Map.groupBy(checksOf(result), ({ scenario }) => scenario);
  const suites = result.scenarios.map((scenario) => suite(result, scenario, checks.get(scenario) ?? []));
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="flatline">\n${suites.join('')}</testsuites>\n`;
}

function suite(result: Result, scenario: ScenarioResult, checks: readonly ReportedCheck[]): string {
  const { id, title, cluster, project, length, trialCount } = scenario;
  const ran = runCase(scenario, headlineOf(result));
  const isSkipped = ran.outcome?.tag === 'error' && isSpare(scenario, result.scenarios);
  const cases = [
    isSkipped ? { ...ran, outcome: { ...ran.outcome!, tag: 'skipped' as const } } : ran,
    ...checks.map((one) => checkCase(one, result)),
  ];
  const count = (tag: Inner['tag']): string =>
    String(cases.filter(({ outcome }) => outcome?.tag === tag).length);
  const attributes = {
    name: `${title} (${cluster})`,
    tests: String(cases.length),
    failures: count('failure'),
    errors: count('error'),
    skipped: count('skipped'),
    time: ((length * trialCount.completed) / 1000).toFixed(3),
    timestamp: result.startedAt.replace(/\.\d+Z$/, ''),
  };
  // CI servers take everything before the last dot for a package
  const name = project === undefined ? id : id.slice(`${project}.`.length);
  const classname = [project ?? cluster, name].map((part) => part.replaceAll('.', '-')).join('.');
  const body = cases.map((one) => element('testcase', { classname, name: one.name }, inside(one)));
  return `${element('testsuite', attributes, `\n${body.join('')}`)}`;
}

/** Whether the scenario ran, and what the run found. It also keeps suites without checks from being empty. */
function runCase({ invalid: reasons, state, rows }: ScenarioResult, headline: string): Case {
  const broken = rows.flatMap(({ label, error }) =>
    error === undefined ? [] : [`${label} threw an error: ${error}`],
  );
  const problems = [...reasons, ...broken];
  const [first] = problems;
  if (first !== undefined)
    return { name: 'completed', outcome: { tag: 'error', message: first, text: problems.join('\n') } };
  if (state === 'complete') return { name: 'completed', outcome: { tag: 'system-out', text: headline } };
  const text =
    state === 'failed' ? 'the run failed' : 'interrupted: the results cover only the part that ran';
  return {
    name: 'completed',
    outcome: { tag: state === 'failed' ? 'error' : 'skipped', message: text, text },
  };
}

function checkCase(reported: ReportedCheck, result: Result): Case {
  const { check } = reported;
  const warning = check.level === 'warn' ? ' (warning)' : '';
  const name = `${check.row}: ${check.condition}${warning}`;
  const message = `${showVerdict(check)}: ${check.why}`;
  // some CI servers show only the text, so it repeats the verdict
  const text = evidenceText(reported);
  const outcome = outcomeOf(check, result);
  if (outcome === 'invalid') return { name, outcome: { tag: 'error', message, text } };
  if (outcome === 'failed') return { name, outcome: { tag: 'failure', message, text } };
  if (check.verdict === 'pass') return { name };
  if (outcome === 'warned' && check.verdict === 'inconclusive')
    return { name, outcome: { tag: 'skipped', message, text } };
  return { name, outcome: { tag: 'system-out', text } };
}

function inside({ outcome }: Case): string {
  if (!outcome) return '';
  const { tag, message, text } = outcome;
  const attributes = tag === 'system-out' ? {} : { message: message!, type: tag };
  return element(tag, attributes, escapeXml(`\n${text}\n`));
}

function element(tag: string, attributes: Readonly<Record<string, string>>, inner: string): string {
  const pairs = Object.entries(attributes).map(([name, value]) => ` ${name}="${escapeXml(value)}"`);
  const head = `<${tag}${pairs.join('')}`;
  return inner === '' ? `${head}/>\n` : `${head}>${inner}</${tag}>\n`;
}
