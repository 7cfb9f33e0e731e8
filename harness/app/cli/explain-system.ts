/** What `flatline explain` says about a real system. */
import { detectors } from '../../../detectors/index.ts';
import { shellQuoted } from '../../base/util/escape.ts';
import { formatDuration, formatDurationExact } from '../../base/util/format-time.ts';
import { OPEN_PORT } from '../../base/util/host.ts';
import { wrapText } from '../../base/util/text.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { defaultsOf, type System, type Values } from '../../catalogue/systems/model/define.ts';
import { findSystem } from '../../catalogue/systems/model/load.ts';
import { toleratedSilence, writtenParams } from '../../catalogue/systems/model/modelled-detector.ts';
import { systemAsWritten } from '../../catalogue/systems/model/parse-spec.ts';
import { otherValues, recordingInterval } from '../../catalogue/systems/model/suggested-values.ts';
import { sourcesOf } from '../../catalogue/systems/run/shared/processes.ts';
import { writeValue } from '../../catalogue/systems/settings/value.ts';
import { SYSTEM } from '../../judge/candidates/lineups.ts';

interface WrittenSystem {
  /** As written, without the prefix and without values. */
  readonly written: string;
  readonly system: System;
  readonly values: Values;
}

/** Systems need no prefix here, unless a detector has the same name. */
export async function systemNamed(named: string): Promise<WrittenSystem | undefined> {
  const bare = named.startsWith(SYSTEM) ? named.slice(SYSTEM.length) : named;
  const written = bare.replace(/:[^:=]+=.*$/, '');
  if (bare === named && !(await isSystem(written))) return undefined;
  const { system, values } = await systemAsWritten(bare, process.cwd());
  return { written, system, values: { ...defaultsOf(system), ...values } };
}

async function isSystem(name: string): Promise<boolean> {
  return !Object.hasOwn(detectors, name) && 'system' in (await findSystem(name, process.cwd()));
}

export function aboutSystem({ written: name, system, values }: WrittenSystem) {
  const { title, version, source, verified, protocol, note, file, falsePositive } = system;
  const model = system.model(values);
  const settings = Object.entries(system.settings).map(([setting, definition]) => ({
    name: setting,
    value: writeValue(definition, values[setting]!),
    description: definition.description,
    tune: definition.values.map((value) => writeValue(definition, value)),
  }));
  const written = Object.entries(writtenParams(model)).map((entry) => entry.join('='));
  const [family = ''] = name.split(':');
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
    recording: recordingInterval(system, values),
    silence: toleratedSilence(system, values),
    detector: `${model.use}:${written.join(',')}`,
    file: file?.name,
    program: system.run && sourcesOf(system)[0],
    programs: system.run && sourcesOf(system),
    example: exampleOf(system, values),
    others: Object.keys(systems).filter((other) => other !== name && other.split(':')[0] === family),
  };
}

const VERIFICATION: Readonly<Record<System['verified'], string>> = {
  source: '',
  partly: ' (only partly checked against the source code)',
  'second-hand': ' (not checked against the source code)',
};

export function systemLines(about: ReturnType<typeof aboutSystem>): string[] {
  const { name, title, settings, note, falsePositive, others } = about;
  const { interval, silence, file, detector, program, protocol } = about;
  const widthOf = (key: 'name' | 'value'): number => Math.max(0, ...settings.map((one) => one[key].length));
  const nameWidth = widthOf('name');
  const valueWidth = widthOf('value');
  const source = [about.version, about.source].filter(Boolean).join('; ');
  return [
    name === title ? name : `${name}: ${title}`,
    `  A peer is suspected after ${formatDuration(silence)} without a heartbeat. Heartbeats are sent every ${formatDuration(interval)}.`,
    ...(falsePositive ? [`  A false positive means that ${falsePositive}.`] : []),
    ...(note ? [`  ${note}`] : []),
    '',
    'Settings',
    ...settings.map(
      (one) => `  ${one.name.padEnd(nameWidth)}  ${one.value.padEnd(valueWidth)}  ${one.description}`,
    ),
    ...(settings.length === 0 ? ['  none are configurable'] : []),
    '',
    `  file      ${file ?? 'no settings file defined'}`,
    `  detector  ${detector}`,
    ...(program ? [`  program   ${program.program} ${program.version}`] : []),
    ...(protocol === 'heartbeat'
      ? []
      : [`  protocol  ${protocol}, modelled as heartbeats at the interval above`]),
    ...(source ? [`  source    ${source}${VERIFICATION[about.verified]}`] : []),
    ...(others.length > 0 ? [`  see also  ${others.join(', ')}`] : []),
    '',
    'Examples',
    ...examplesOf(about),
  ];
}

/** Another value that the system accepts without further changes, as in `timeout=3s`. */
function exampleOf(system: System, values: Values): string | undefined {
  const changes = otherValues(system, values).flatMap((other) => {
    const [first, ...more] = Object.keys(other).filter((name) => other[name] !== values[name]);
    return first === undefined || more.length > 0 ? [] : [{ name: first, value: other[first]! }];
  });
  const change = changes.find(({ name, value }) => value > values[name]!) ?? changes[0];
  return change && `${change.name}=${writeValue(system.settings[change.name]!, change.value)}`;
}

function examplesOf({ name, example, file, recording, program }: ReturnType<typeof aboutSystem>): string[] {
  const system = shellQuoted(name);
  const model = shellQuoted(`${SYSTEM}${name}`);
  const start = program ? [`  flatline run crash --system ${system}`] : [];
  if (example === undefined) return [`  flatline run crash -d ${model}`, ...start];
  return [
    ...start,
    `  flatline run crash -d ${model} ${shellQuoted(`${SYSTEM}${name}:${example}`)}`,
    `  flatline trace record --host 0.0.0.0 --interval ${formatDurationExact(recording)} --for 7d -o week.fltrace`,
    `  flatline tune week.fltrace --system ${system}${file ? ` --settings ${file}` : ''}`,
    '',
    ...wrapText(OPEN_PORT, 80),
  ];
}
