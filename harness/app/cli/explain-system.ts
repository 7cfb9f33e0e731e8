/** `flatline explain <system>`: describes a system's failure detection and its settings. */
import { detectors } from '../../../detectors/index.ts';
import { formatHeartbeatRhythm, pickExchange } from '../../base/model/exchange.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { formatDuration, formatDurationExact } from '../../base/util/format-time.ts';
import { OPEN_PORT_WARNING } from '../../base/util/host.ts';
import { wrapText } from '../../base/util/text.ts';
import { SYSTEM_MODEL_PREFIX } from '../../candidates/loading/lineups.ts';
import { listSiblingModels } from '../../catalogue/systems/index.ts';
import { describeAssumptions, formatModelFigures } from '../../catalogue/systems/model/assumptions.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../catalogue/systems/model/figures.ts';
import { describeLinkTiming } from '../../catalogue/systems/model/link-timing.ts';
import { loadSystemOrProblem } from '../../catalogue/systems/model/load.ts';
import { formatModelParams } from '../../catalogue/systems/model/modelled-detector.ts';
import { parseSystemSpec } from '../../catalogue/systems/model/parse-spec.ts';
import {
  chooseRecordingInterval,
  listAlternativeValues,
} from '../../catalogue/systems/model/suggested-values.ts';
import { listInstallSources } from '../../catalogue/systems/run/shared/processes.ts';
import { formatSettingValue } from '../../catalogue/systems/settings/value.ts';

interface ResolvedSystem {
  /** The system's name as the user typed it, without the `system:` prefix and without setting values. */
  readonly written: string;
  readonly system: System;
  readonly values: SettingValues;
}

/**
 * Resolves an argument such as `system:akka` to a system and its effective settings, or returns undefined if
 * it names no system. The `system:` prefix is optional unless a detector has the same name.
 */
export async function resolveSystemArgument(named: string): Promise<ResolvedSystem | undefined> {
  const bare = named.startsWith(SYSTEM_MODEL_PREFIX) ? named.slice(SYSTEM_MODEL_PREFIX.length) : named;
  const written = bare.replace(/:[^:=]+=.*$/, '');
  if (bare === named && !(await isSystem(written))) return undefined;
  const { system, values } = await parseSystemSpec(bare, process.cwd());
  return { written, system, values: { ...getDefaultSettingValues(system), ...values } };
}

async function isSystem(name: string): Promise<boolean> {
  return !Object.hasOwn(detectors, name) && 'system' in (await loadSystemOrProblem(name, process.cwd()));
}

/** Collects what `flatline explain` shows about a system. `--json` prints these fields. */
export function collectSystemFacts({ written: name, system, values }: ResolvedSystem) {
  const { title, version, source, verified, protocol, note, file, falsePositive } = system;
  const model = system.model(values);
  const settings = Object.entries(system.settings).map(([setting, definition]) => ({
    name: setting,
    value: formatSettingValue(definition, values[setting]!),
    description: definition.description,
    tune: definition.values.map((value) => formatSettingValue(definition, value)),
  }));
  const paramAssignments = Object.entries(formatModelParams(model)).map((entry) => entry.join('='));
  const figures = predictFigures(system, values);
  return {
    name,
    title,
    version,
    source,
    verified,
    protocol,
    note,
    falsePositive,
    settings,
    interval: model.interval,
    ...pickExchange(model),
    deadlineFrom: model.deadlineFrom,
    waits: model.waits,
    transport: system.transport,
    recording: chooseRecordingInterval(system, values),
    toleratedPause: figures.toleratedPause,
    meanDetection: figures.meanDetection,
    silence: figures.worstDetection,
    toleratedRoundTrip: figures.toleratedRoundTrip,
    ...(figures.atMost && { atMost: figures.atMost }),
    assumptions: describeAssumptions(name, system, values),
    detector: `${model.use}:${paramAssignments.join(',')}`,
    file: file?.name,
    program: system.run && listInstallSources(system)[0],
    programs: system.run && listInstallSources(system),
    example: findExampleSetting(system, values),
    others: listSiblingModels(name),
  };
}

const VERIFICATION_NOTES: Readonly<Record<System['verified'], string>> = {
  library: '',
  source: '',
  partly: ' (only partly checked against the source code)',
  'second-hand': ' (not checked against the source code)',
};

export function formatSystemFacts(about: ReturnType<typeof collectSystemFacts>): string[] {
  const { name, title, settings, note, falsePositive, others } = about;
  const { interval, silence, file, detector, program, protocol, transport } = about;
  const rhythm = formatHeartbeatRhythm([about], formatDuration(interval));
  const timing = describeLinkTiming(about);
  const isPlain = protocol === 'heartbeat' || protocol === 'probe';
  const columnWidth = (key: 'name' | 'value'): number =>
    Math.max(0, ...settings.map((setting) => setting[key].length));
  const nameWidth = columnWidth('name');
  const valueWidth = columnWidth('value');
  const source = [about.version, about.source].filter(Boolean).join('; ');
  return [
    name === title ? name : `${name}: ${title}`,
    `  On a calm link: ${formatModelFigures({ ...about, worstDetection: silence })}.`,
    ...about.assumptions.map((sentence) => `  ${sentence}`),
    ...(falsePositive ? [`  A false positive means that ${falsePositive}.`] : []),
    ...(note ? [`  ${note}`] : []),
    '',
    'Settings',
    ...settings.map(
      (setting) =>
        `  ${setting.name.padEnd(nameWidth)}  ${setting.value.padEnd(valueWidth)}  ${setting.description}`,
    ),
    ...(settings.length === 0 ? ['  none are configurable'] : []),
    '',
    `  file      ${file ?? 'no settings file defined'}`,
    `  detector  ${detector}`,
    ...(program ? [`  program   ${program.program} ${program.version}`] : []),
    `  exchange  ${[rhythm, transport].filter(Boolean).join(', ')}${isPlain ? '' : `, for its ${protocol}`}`,
    ...(timing ? [`  timing    ${timing}`] : []),
    ...(source ? [`  source    ${source}${VERIFICATION_NOTES[about.verified]}`] : []),
    ...(others.length > 0 ? [`  see also  ${others.join(', ')}`] : []),
    '',
    'Examples',
    ...formatExampleCommands(about),
  ];
}

/** Returns an example of a valid change to a single setting, as in `timeout=3s`. Prefers a larger value. */
function findExampleSetting(system: System, values: SettingValues): string | undefined {
  const changes = listAlternativeValues(system, values).flatMap((other) => {
    const [first, ...more] = Object.keys(other).filter((name) => other[name] !== values[name]);
    return first === undefined || more.length > 0 ? [] : [{ name: first, value: other[first]! }];
  });
  const change = changes.find(({ name, value }) => value > values[name]!) ?? changes[0];
  return change && `${change.name}=${formatSettingValue(system.settings[change.name]!, change.value)}`;
}

function formatExampleCommands({
  name,
  example,
  file,
  recording,
  program,
}: ReturnType<typeof collectSystemFacts>): string[] {
  const system = quoteShellArgument(name);
  const model = quoteShellArgument(`${SYSTEM_MODEL_PREFIX}${name}`);
  const start = program ? [`  flatline run crash --system ${system}`] : [];
  if (example === undefined) return [`  flatline run systems-crash --simulate -d ${model}`, ...start];
  return [
    ...start,
    `  flatline run systems-crash --simulate -d ${model} ${quoteShellArgument(`${SYSTEM_MODEL_PREFIX}${name}:${example}`)}`,
    `  flatline trace record --host 0.0.0.0 --interval ${formatDurationExact(recording)} --for 7d -o week.fltrace`,
    `  flatline tune week.fltrace --system ${system}${file ? ` --settings ${file}` : ''}`,
    '',
    ...wrapText(OPEN_PORT_WARNING, 80),
  ];
}
