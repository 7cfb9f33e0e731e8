/** States what a comparison of configurations measured, for a reader who has not seen the scenario. */

import type { FaultSpec } from '../../harness/base/model/scenario.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { splitLabelIntoNameAndParams } from '../../harness/candidates/loading/label.ts';
import { listTransports } from '../../harness/judge/scoring/totals/row-pattern.ts';
import { type ConfigurationSummary, groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { createTextBlock, type ReportBlock, type ReportLength } from '../model.ts';
import { describeScenarioFault, formatFaultName } from '../wording/fault-text.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { describeLostHeartbeats } from './lost-heartbeats.ts';

/** With more faults than this, only their kinds are named, so that the sentence fits in a few lines. */
const MAX_DETAILED_FAULTS = 6;

/** With more values of one parameter than this, only the first and the last are shown. */
const MAX_LISTED_VALUES = 6;

/** With more detectors or systems than this, the parameters are left to the tables. */
const MAX_LISTED_SUBJECTS = 8;

/** More assumptions of models than this would push the table off a screen. */
const MAX_BRIEF_ASSUMPTIONS = 5;

const TRANSPORT_DESCRIPTIONS: Readonly<Record<string, string>> = {
  oneshot: 'oneshot, which stands in for UDP',
  stream: 'one persistent TCP connection per link (stream)',
};

export function buildConditionBlocks(result: Result): ReportBlock[] {
  const sentences = describeRunConditions(result);
  return sentences.length > 0
    ? [{ kind: 'list', items: sentences.map((text) => createTextBlock(text)) }]
    : [];
}

/** Names the values that no label shows, so that a reviewer knows each setting without its source. */
export function buildDefaultsBlocks({ scenarios }: Result): ReportBlock[] {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ defaults }) => defaults);
  const subjects = [...Map.groupBy(rows, ({ detector }) => detector)].map(([name, own]) =>
    [name, ...unique(own.flatMap(({ defaults }) => defaults!))].join(' '),
  );
  return subjects.length > 0 ? [createTextBlock(`Default parameters: ${subjects.join('; ')}.`)] : [];
}

export function describeUnsuited(scenarios: readonly ScenarioResult[]): string[] {
  const names = unique(scenarios.flatMap(({ unsuited = [] }) => unsuited));
  if (names.length === 0) return [];
  return [`Not run: ${formatList(names)}, whose fixed schedule does not suit a random interval.`];
}

/** Names the state of each system that the figures of its model assume. */
export function describeAssumptions(
  scenarios: readonly ScenarioResult[],
  length: ReportLength = 'full',
): string[] {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ assumes }) => assumes);
  const assumptions = [...Map.groupBy(rows, ({ assumes }) => assumes)].map(([assumed, models]) => {
    const names = unique(models.map((model) => splitLabelIntoNameAndParams(model).name));
    return `${assumed} (${formatAbbreviatedList(names)})`;
  });
  if (length === 'brief' && assumptions.length > MAX_BRIEF_ASSUMPTIONS)
    return ['The figures depend on the size and the state that each model assumes. --verbose names them.'];
  return assumptions.length > 0 ? [`Assumed: ${assumptions.join('; ')}.`] : [];
}

/** Names the faults, the transport and the parameters. A single detector or protocol gets only its faults. */
export function describeRunConditions(result: Pick<Result, 'scenarios'>): string[] {
  const groups = groupScenarios(result.scenarios).filter(
    ({ configurations, scenarios }) =>
      configurations.filter(({ modelOf }) => modelOf === undefined).length > 1 ||
      scenarios.some(({ sweep }) => sweep !== undefined),
  );
  if (groups.length === 0)
    return [
      ...describeFaults(
        result.scenarios.filter(({ cluster, invalid }) => cluster !== 'real' && invalid.length === 0),
      ),
      ...describeAssumptions(result.scenarios),
    ];
  const scenarios = groups.flatMap((group) => group.scenarios);
  const configurations = groups.flatMap((group) => group.configurations);
  return [
    ...describeFaults(scenarios),
    ...describeTransports(scenarios),
    ...describeUnsuited(scenarios),
    ...describeAssumptions(scenarios),
    // The ranked table has the values of a fitted setting.
    ...describeParameters(configurations.filter(({ rows }) => !rows[0]!.scenario.fit)),
  ];
}

function describeFaults(allScenarios: readonly ScenarioResult[]): string[] {
  const scenarios = allScenarios.filter(({ cluster }) => cluster !== 'recorded');
  if (scenarios.length === 0) return [];
  const scenarioCount = new Set(scenarios.map(({ name }) => name)).size;
  const label = scenarioCount > 1 ? `Faults in ${pluralize(scenarioCount, 'scenario')}` : 'Faults';
  const isStored = scenarios.every(({ faults }) => faults !== undefined);
  const kinds = unique(scenarios.flatMap(listFaults).map(formatFaultName));
  if (kinds.length === 0) return isStored ? [`${label}: none.`] : [];
  const details = unique(scenarios.flatMap(({ faults = [] }) => faults.map(describeScenarioFault)));
  const isRecorded = scenarios.some(({ replaysTrace }) => replaysTrace);
  const isShort = details.length <= MAX_DETAILED_FAULTS;
  const isDetailed = isStored && !isRecorded && scenarioCount === 1 && isShort;
  const faults = `${label}: ${isDetailed ? details.join('; ') : formatList(kinds)}.`;
  return [
    [
      faults,
      ...(isDetailed ? describeOwnTimes(scenarios[0]!) : []),
      ...describeLostHeartbeats(scenarios),
    ].join(' '),
  ];
}

/** The faults of a scenario are those at its own interval, but each model stretches them to its own. */
function describeOwnTimes({ rows, retimed, interval }: ScenarioResult): string[] {
  const isStretched = (retimed?.scaledBy ?? retimed?.minCrashLength) !== undefined;
  if (!isStretched || new Set(rows.map((row) => row.interval)).size === 1) return [];
  return [
    `These times are for a heartbeat every ${formatDurationSpaced(interval)}, and differ at the other intervals.`,
  ];
}

/** A scenario without a list of faults, such as a search, names them in the timelines of its links. */
function listFaults({ faults, links, replaysTrace }: ScenarioResult): readonly Pick<FaultSpec, 'fault'>[] {
  const own = faults ?? links.flatMap((link) => link.faults);
  return replaysTrace ? [{ fault: 'latency' }, ...own] : own;
}

function describeTransports(scenarios: readonly ScenarioResult[]): string[] {
  // A real system has its own transport, and that of a recording is unknown.
  const transports = scenarios
    .filter(({ cluster }) => cluster === 'live' || cluster === 'simulated')
    .flatMap(listTransports)
    .map((transport) => TRANSPORT_DESCRIPTIONS[transport] ?? transport);
  const mode = scenarios.every(({ cluster }) => cluster === 'simulated') ? ', simulated' : '';
  return transports.length > 0 ? [`Transport: ${formatList(unique(transports), 'or')}${mode}.`] : [];
}

/** Lists the values of each parameter, as in `fixed timeout=1s|2s`, if a short name leaves a parameter out. */
function describeParameters(configurations: readonly ConfigurationSummary[]): string[] {
  const selectable = configurations.filter(({ modelOf }) => modelOf === undefined);
  if (selectable.every(({ name, label }) => name === label)) return [];
  const bySubject = Map.groupBy(selectable.map(splitLabelIntoNameAndParams), ({ name }) => name);
  if (bySubject.size > MAX_LISTED_SUBJECTS) return [];
  const subjects = [...bySubject].map(([name, labels]) => {
    const assignments = unique(labels.flatMap(({ params }) => params));
    const byKey = Map.groupBy(assignments, (assignment) => assignment.slice(0, assignment.indexOf('=') + 1));
    const sweeps = [...byKey].map(
      ([key, ofKey]) => key + formatValues(ofKey.map((assignment) => assignment.slice(key.length))),
    );
    return [name, ...sweeps].join(' ');
  });
  return [`Parameters: ${subjects.join('; ')}.`];
}

function formatValues(values: readonly string[]): string {
  return (values.length > MAX_LISTED_VALUES ? [values[0], '…', values.at(-1)] : values).join('|');
}
