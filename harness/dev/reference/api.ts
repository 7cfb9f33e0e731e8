/** Generates docs/reference/api.md from the exports of the package and their doc comments. */
import { type ExportField, listPublicExports, type PublicExport } from './exports.ts';
import {
  escapeMarkdownProse,
  inlineCode,
  renderMarkdownTable,
  renderReferencePage,
  toHeadingAnchor,
} from './markdown.ts';

/**
 * The sections of the page in order, each with its exports. Unlisted exports appear under "Other exports".
 */
const GROUPS: Readonly<Record<string, string>> = {
  'Run, tune and compare': 'run RunOptions tune TuneOptions compare CompareOptions Comparable',
  'Define scenarios and plugins':
    'defineScenario defineConfig defineDetector defineFault definePattern defineSystem defineReporter',
  'Results of a call':
    'RunResult ScenarioFigures CandidateFigures TuneResult CurveResult CompareResult FlatlineError',
  'Scenario types': 'ScenarioInput ConfigInput DetectorInput FaultInput',
  'Detector types':
    'DetectorDefinition Detector DetectorContext Monitor MonitorContext LevelDetector Family FamilyState Behaviour DefinedDetector DetectorSettings contractOf ContractOptions BrokenClause',
  'Fault types': 'faults DefinedFault FaultContext FaultSettings TimedEffect',
  'Protocol types': 'Pattern PatternNode Handlers',
  'System types': 'systems System setting logLines SystemClient Endpoint Member Ask Say',
  'Connection types':
    'ConnectionModule ConnectionSettings ConnectionFunction ConnectionContext ClientContext ConnectionCommand ConnectionRole',
  'Reporter types':
    'Reporter Report RenderOptions Result ScenarioResult Row Estimate MetricInfo Traffic MeasuredOverhead',
  'Units and statistics':
    'z duration positiveDuration percent Ms RunningWindow phiOfDeviations deviationsOfPhi',
};

export function renderApiPage(): string {
  const groups = groupExports(listPublicExports());
  return renderReferencePage('JavaScript API', [
    'Every export of the `flatline` package, with its signature and fields.',
    "Import them with `import { run } from 'flatline'`. Times are in milliseconds (`Ms`). Most options also accept a string such as `'10m'`. A field that ends with `?` is optional. `ScenarioInput` has the [scenario keys](scenario-keys.md), and `ConfigInput` has the [keys of the configuration file](configuration.md). The [CI guide](../ci.md) shows `run()` in a test.",
    renderMarkdownTable(
      ['group', 'exports'],
      groups.map(([title, members]) => [
        title,
        members
          .map(({ name, kind }) => `[${inlineCode(name)}](#${toHeadingAnchor(`${kind} ${name}`)})`)
          .join(', '),
      ]),
    ),
    ...groups.flatMap(([title, members]) => [`## ${title}`, ...members.flatMap(renderExportSection)]),
  ]);
}

function groupExports(publicApi: readonly PublicExport[]): [title: string, members: PublicExport[]][] {
  const groups = Object.entries(GROUPS).map(([title, names]): [string, PublicExport[]] => [
    title,
    names.split(' ').flatMap((name) => publicApi.filter((entry) => entry.name === name)),
  ]);
  const others = publicApi.filter((entry) => !groups.some(([, members]) => members.includes(entry)));
  return others.length > 0 ? [...groups, ['Other exports', others]] : groups;
}

function renderExportSection({ name, kind, signatures, docComments, fields }: PublicExport): string[] {
  return [
    `### ${kind} ${name}`,
    ...(signatures.length > 0 ? [renderTypeScriptBlock(signatures.join('\n'))] : []),
    ...docComments.flatMap(renderDocComment),
    ...(fields.length > 0
      ? [renderMarkdownTable(['field', 'type', 'description'], fields.map(renderFieldRow))]
      : []),
  ];
}

function renderDocComment(docComment: string): string[] {
  const [text = '', ...examples] = docComment.split(/^@example\s*/m);
  const paragraphs = text.split(/\n{2,}|\n(?=@)/).map(renderInline);
  return [...paragraphs.filter(Boolean), ...examples.map((example) => renderTypeScriptBlock(example.trim()))];
}

function renderFieldRow({ name, type, docComment }: ExportField): string[] {
  return [inlineCode(name), type && inlineCode(type), renderInline(docComment)];
}

function renderInline(docComment: string): string {
  const text = docComment
    .replace(/@(?:param|typeParam) (\S+) ([^@]*[^@\s.])\.?/g, '`$1`: $2.')
    .replace(/@returns/g, 'Returns')
    .replace(/@throws/g, 'Throws')
    .replace(/@deprecated/g, 'Deprecated:')
    .replace(/\s+/g, ' ');
  return escapeMarkdownProse(text.trim());
}

function renderTypeScriptBlock(source: string): string {
  return `\`\`\`ts\n${source}\n\`\`\``;
}
