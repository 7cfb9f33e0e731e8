/**
 * Recognizes values that come from an environment variable, such as `${LOCK_MS:45000}` or
 * `process.env.LOCK_MS || 45000`.
 */

interface EnvironmentReference {
  readonly variable: string;
  /** The numeric fallback that applies if the variable is unset, as written in the file. */
  readonly instead?: string;
}

const REFERENCE = /^\$\{(?:env:(?=[^}]*:)|(?!env:))(\w[\w.-]*):[-=]?([^{}]*)\}$/;
const CODE =
  /(?:process\.env(?:\.|\[["'])|os\.environ(?:\.get\(|\[)["']|\b(?:get)?env\(["']|\bENV(?:\[|\.fetch\()["']|GetEnvironmentVariable\(")(\w+)/i;

/** Returns the environment variable that a value reads and its fallback, or undefined if it reads none. */
export function parseEnvironmentReference(value: string): EnvironmentReference | undefined {
  const reference = REFERENCE.exec(value.trim());
  const code = reference ? null : CODE.exec(value);
  const variable = (reference ?? code)?.[1];
  if (variable === undefined) return undefined;
  const rest = reference?.[2] ?? value.slice(code!.index + code![0].length);
  const [, instead] =
    (reference
      ? /^(\d+\s?[a-z]{0,12})$/i
      : /(?:\|\||\?\?|,)\s*["']?(\d[\d_]*(?:\s*\*\s*\d[\d_]*)*)["']?\)*$/
    ).exec(rest) ?? [];
  return { variable, ...(instead !== undefined && { instead }) };
}
