/** Expands a `--system` value with several values, as in `etcd:election-timeout=1s|2s`. */
import { parseAssignments } from '../../../../base/util/assignments.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';

/**
 * The largest number of configurations in one sweep. A judgement call: each configuration runs its own trials
 * in real time, so 32 of them take hours with the usual timeouts.
 */
export const MAX_SYSTEM_SWEEP_CONFIGURATIONS = 32;

/** Splits a value into its parts. The name can itself contain a colon, as in `kafka:broker`. */
const SWEEP_PATTERN = /^(?<name>.*?)(?:@(?<versions>\d[\w.]*(?:\|\d[\w.]*)*))?(?::(?<settings>[^:=]+=.*))?$/s;

/**
 * Returns one `--system` value for each combination of versions and setting values. The last setting varies
 * fastest. The values are checked later, when the system is loaded.
 * @param where the flag or config key that named the system, for error messages
 */
export function expandSystemSweep(spec: string, where: string): string[] {
  if (!spec.includes('|')) return [spec];
  const { name, versions, settings } = SWEEP_PATTERN.exec(spec)!.groups!;
  const systems = versions?.split('|').map((version) => `${name}@${version}`) ?? [name!];
  const choicesBySetting = parseAssignments(settings ?? []).map(
    ({ name: setting, value, text }) => value?.split('|').map((choice) => `${setting}=${choice}`) ?? [text],
  );

  const count = choicesBySetting.reduce((product, choices) => product * choices.length, systems.length);
  if (count > MAX_SYSTEM_SWEEP_CONFIGURATIONS) throw sweepTooLargeError(count, where);

  let specs = systems;
  for (const [i, choices] of choicesBySetting.entries()) {
    const separator = i === 0 ? ':' : ',';
    specs = specs.flatMap((start) => choices.map((choice) => `${start}${separator}${choice}`));
  }
  return specs;
}

function sweepTooLargeError(count: number, where: string): FlatlineError {
  const message = `too many configurations: ${count} (maximum: ${MAX_SYSTEM_SWEEP_CONFIGURATIONS})`;
  return new FlatlineError('invalid-value', message, {
    where,
    fix: 'list fewer values, because each configuration of a system runs its own trials',
  });
}
