import { systems } from '../../index.ts';

/**
 * A `--system` value such as `redis-sentinel@7.2:down-after-milliseconds=5s`, split into system and version.
 */
export interface VersionedSystemSpec {
  /** The system's name and settings, without the version. */
  readonly system: string;
  readonly version?: string;
}

/** An `@` after a `=` is part of a setting's value. */
const VERSION = /(?<!=.*)@(?<version>\d[\w.]*)(?=:|$)/;

/**
 * Splits off the version, and resolves the name to the variant that can be started: `kafka` becomes
 * `kafka:broker`.
 */
export function resolveStartableSystemSpec(spec: string): VersionedSystemSpec {
  const { version } = VERSION.exec(spec)?.groups ?? {};
  const text = spec.replace(VERSION, '');
  const settings = /:[^:=]+=.*$/s.exec(text)?.[0] ?? '';
  const name = text.slice(0, text.length - settings.length);
  const variant = systems[name]?.run
    ? name
    : Object.keys(systems).find((key) => key.startsWith(`${name}:`) && systems[key]!.run);
  return { system: `${variant ?? name}${settings}`, ...(version !== undefined && { version }) };
}
