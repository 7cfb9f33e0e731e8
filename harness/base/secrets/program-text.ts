/** Redacts secrets in the forms that programs log and declare them in, which commands and addresses lack. */
import { BOOLEAN_VALUE_PATTERN } from './find.ts';
import { createSecretRedactor, REDACTED, type SecretRedactor } from './hide.ts';

/** A name such as `password`, `DB_PASS`, `apiKey` or `x-auth-token`, but not `passed` or `tokens`. */
const SECRET_NAME = String.raw`(?<![\w$-])[\w$-]{0,40}?(?:pass(?:word|wd|phrase)?|pwd|secret|token|(?:api|access|private|secret)[_-]?key|credentials?|authorization|cookie)`;
const ASSIGNMENT = String.raw`\\?["']?\s*(?::\s*string\s*=|[:=]|\?\?=?|\|\|)\s*`;
/** The closing quote is missing if the line was cut. */
const QUOTED_VALUE = new RegExp(
  String.raw`(${SECRET_NAME}${ASSIGNMENT})(\\?["'\x60])(?:(?!\2)(?:\\.|.))+`,
  'gi',
);
const BARE_VALUE = new RegExp(
  String.raw`(${SECRET_NAME}["']?\s*[:=]\s*|\bpassword (?:is )?)(?!["'\x60\\{[])([^\s,;}\]]+)`,
  'gi',
);
/** Redis takes a password, or a user name and a password, as words or as an array of its protocol. */
const REDIS_AUTH = /\b(AUTH)\s+\S.*/gs;

/** @param kind in source code, a value without quotes is the name of a variable */
export function createProgramTextRedactor(
  env: Readonly<Record<string, string | undefined>>,
  kind: 'output' | 'source',
): SecretRedactor {
  const redactKnownForms = createSecretRedactor([], env);
  return (text) => {
    const withoutQuoted = text.replace(QUOTED_VALUE, `$1$2${REDACTED}`);
    if (kind === 'source') return redactKnownForms(withoutQuoted);
    return redactKnownForms(withoutQuoted)
      .replace(REDIS_AUTH, `$1 ${REDACTED}`)
      .replace(BARE_VALUE, (all, name: string, value: string) =>
        BOOLEAN_VALUE_PATTERN.test(value) ? all : `${name}${REDACTED}`,
      );
  };
}
