/** Collects the secrets that programs have beyond flatline's own environment, as from `.env` or `bundler.env`. */
import { isSecretName } from './find.ts';
import { findRandomParts } from './random-parts.ts';

/** Settings such as `TOKEN_TTL=86400` and `AUTH_HOST=localhost` have the name of a secret, but hold none. */
const SETTING_VALUE = /^(?:\d{1,8}|true|false|localhost|127\.0\.0\.1|production|development)$/i;
/** Bounds the time of a redaction, if a program keeps renewing a token. A judgement call. */
const MAX_SECRETS = 1000;

const secrets = new Set<string>();

/**
 * Returns the values of the variables that are named like secrets, and the random-looking parts of any
 * variable. Skips values that match `SETTING_VALUE`.
 */
export function selectSecretValues(variables: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(variables).flatMap(([name, value]) => {
    if (typeof value !== 'string' || SETTING_VALUE.test(value)) return [];
    return isSecretName(name) ? [value, ...findRandomParts(value)] : findRandomParts(value);
  });
}

/** Makes this process redact the values in all text of programs. */
export function addProgramSecrets(values: readonly string[]): void {
  for (const value of values) {
    secrets.add(value);
    if (secrets.size > MAX_SECRETS) secrets.delete(secrets.values().next().value!);
  }
}

export function listProgramSecrets(): string[] {
  return [...secrets];
}

/** For the process of a program. Returns a function that lists the secrets that are new since its last call. */
export function watchProgramSecrets(): () => string[] {
  const variables = new Map(Object.entries(process.env));
  let known = new Set<string>();
  return () => {
    const added = [...secrets].filter((value) => !known.has(value));
    known = new Set(secrets);
    for (const [name, value] of Object.entries(process.env)) {
      if (variables.get(name) === value) continue;
      variables.set(name, value);
      added.push(...selectSecretValues({ [name]: value }));
    }
    return added;
  };
}
