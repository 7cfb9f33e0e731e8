/** A page of all systems, and one for each. Their numbers are those of `flatline tune` and of docs/failovers.md. */
import { toMarkdown } from '../../../../reports/markdown.ts';
import { answerReport } from '../../../../reports/sections/first-answer.ts';
import { valueText } from '../../../../reports/sections/options.ts';
import { escapeMarkdown, shellQuoted } from '../../../base/util/escape.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { tunable } from '../../../catalogue/systems/model/suggested-values.ts';
import { readProducts } from '../../failovers/data.ts';
import { DATA, tableOfOne } from '../../failovers/page.ts';
import { type SystemWait, systemWaits, waitsFigure } from './wait.ts';

/** Most readers know these. */
const KNOWN = [
  'etcd',
  'consul',
  'mongodb',
  'kubernetes',
  'patroni',
  'redis-sentinel',
  'akka',
  'kafka',
  'rabbitmq',
  'hadoop',
];
/** One system stands beside these. */
const BESIDE = ['etcd', 'kafka', 'hadoop'];

/** Markdown by the name of its page. Links are addresses on the site. */
export function systemTexts(): Record<string, string> {
  const all = systemWaits();
  const among = (names: readonly string[]): SystemWait[] =>
    all.filter(({ answer }) => names.includes(answer.system));
  return Object.fromEntries([
    ['index.html', overview(among(KNOWN), all)],
    ...all.map((one) => [one.file, aboutOne(one, among([...BESIDE, one.answer.system]))]),
  ]) as Record<string, string>;
}

function overview(known: readonly SystemWait[], all: readonly SystemWait[]): string {
  const quickest = known[0]!;
  const slowest = known.at(-1)!;
  const byName = all.toSorted((a, b) => a.system.title.localeCompare(b.system.title, 'en'));
  return [
    '# Default failover times',
    `How long does your system wait after a server crashes? With default settings, failover takes about ${formatDurationCoarse(quickest.typical)} for ${quickest.system.title}, and about ${formatDurationCoarse(slowest.typical)} for ${slowest.system.title}. Choose a system to see which pauses and outages it tolerates in return.`,
    waitsFigure(known),
    `## All ${all.length} systems`,
    [
      '| system | main setting | typical failover | worst case |\n|---|---|--:|--:|',
      ...byName.map(({ system, file, typical, longest }) => {
        const [main] = tunable(system);
        return `| [${escapeMarkdown(system.title)}](${file}) | ${main ?? 'none'} | ${formatDurationCoarse(typical)} | ${formatDurationCoarse(longest, Math.ceil)} |`;
      }),
    ].join('\n'),
    'If your system is missing, you can [describe it](../guides/custom-systems.html) in about fifteen lines.',
  ].join('\n\n');
}

function aboutOne(wait: SystemWait, beside: readonly SystemWait[]): string {
  const { system, answer } = wait;
  const report = answerReport(answer, system);
  const { blocks } = report.sections[0]!;
  // up to the table of values, and without the next step, which is for the terminal
  const said = blocks.slice(1, blocks.findIndex(({ kind }) => kind === 'table') + 1 || -1);
  const markdown = toMarkdown({ ...report, facts: [], sections: [{ blocks: said }] }).replace(/^# .*\n/, '');
  const lead = report.title.replace(`${system.title}: `, 'With default settings, ');
  const command = `npx flatline tune --system ${shellQuoted(answer.system)}`;
  return [
    `# ${escapeMarkdown(system.title)}: default timeouts`,
    escapeMarkdown(lead).replace(/(\d) (?=m?s\b|minutes|hours)/g, '$1\u00a0'),
    waitsFigure(beside, wait),
    answer.survives ? '## Pause and outage tolerance' : '## Long-running tasks',
    ...(system.falsePositive
      ? [
          `A false positive means that ${escapeMarkdown(system.falsePositive)}. A longer timeout makes false positives rarer.`,
        ]
      : []),
    markdown.replace(' (current)', ' (default)'),
    '## Evaluate your own settings',
    settingsOf(wait),
    ['```sh', `${command}${system.file ? ` --settings ${shellQuoted(system.file.name)}` : ''}`, '```'].join(
      '\n',
    ),
    '[Install flatline](../guides/install.html) to run this command. With a log or a trace, `tune` also [evaluates the settings on your own network](../guides/timeout.html).',
    ...measured(answer.system),
    `These are the defaults of ${escapeMarkdown([system.version, system.source].filter(Boolean).join(', '))}. [All systems](index.html)`,
  ].join('\n\n');
}

function settingsOf({ system, answer }: SystemWait): string {
  const rows = Object.entries(system.settings).map(
    ([name, { description }]) =>
      `| ${name} | ${valueText(system, name, answer.today[name]!)} | ${escapeMarkdown(description)} |`,
  );
  return rows.length === 0
    ? 'This system’s timing is not configurable.'
    : ['| setting | default | meaning |\n|---|--:|---|', ...rows].join('\n');
}

function measured(name: string): string[] {
  const product = readProducts(DATA).find(({ system }) => system === name);
  if (!product) return [];
  return [
    '## Measured write downtime',
    'The times above come from a model of a host failure. flatline also ran the real system with its defaults, and injected faults into the leader. Each cell shows the median, the range and the number of faults. See [Failover times](../guides/failovers.html) for the method.',
    tableOfOne(product).replace(/ \((?=\d)/g, '<br>('),
  ];
}
