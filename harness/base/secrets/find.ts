/** Finds passwords and tokens in addresses and shell commands. In doubt, it takes too much rather than too little. */
import { type ShellWord, splitShellWords } from './shell-words.ts';

/** Indexes into a text; `end` is exclusive. */
export interface SecretRange {
  readonly start: number;
  readonly end: number;
}

export interface FoundSecret extends SecretRange {
  /** What the program receives: the text of the range without its shell quoting. */
  readonly value: string;
}

/** Variables, parameters, headers and JSON keys with such a name hold a secret. */
export const SECRET_NAME: RegExp =
  /pass|pwd(?<!^pwd|oldpwd)|token|secret|key|auth|credential|cookie|^sig(?:nature)?$/i;

/** The values of options such as `StrictHostKeyChecking=no` and `AUTH_ENABLED=false`. */
export const SWITCH: RegExp = /^(?:yes|no|true|false|on|off)$/;

/** The next word is a secret after these flags and words of Redis and SQL, but not after the error `-NOAUTH`. */
const BEFORE_SECRET =
  /^(?:(?:--[\w.-]*|-(?:[\w.-]*[-_.])?)(?:pass(?:word|wd|phrase)?|token|secret|(?:api|access|secret)-?key|auth|bearer)|requirepass|masterauth|auth-pass)$/i;
const KEYWORD_BEFORE_SECRET = /^(?:AUTH|PASSWORD|Bearer|Basic)$/;

/** Secrets inside of code or SQL that is passed as one word. The group `secret` is hidden. */
const IN_CODE: readonly RegExp[] = [
  /\b(?:Bearer|Basic) +(?<secret>[\w+/=.~-]+)/dg,
  // JSON, JavaScript and Python: "password": "…", password: '…'
  /(?<![\w-])(?<name>[\w-]+)["']?\s*:\s*(?<quote>["'])(?:(?:Bearer|Basic) +)?(?<secret>(?:(?!\k<quote>)[^\\]|\\.)*)/dgs,
  /\b(?:password|identified by) +'(?<secret>(?:[^']|'')*)/dgi,
  // libpq allows spaces around the =
  /\bpassword += *(?<secret>'[^']*|\S+)/dgi,
];

interface ProgramFlag {
  readonly program: RegExp;
  /** Matches the flag at the start of a word. Its value is the rest of that word, or else the next word. */
  readonly flag: RegExp;
  /** The value is `user:password`. */
  readonly hasUser?: true;
  /** The rest of the line is another program, to which the flag means something else. */
  readonly isWrapper?: true;
}

const REDIS_CLI = /\b(?:redis|valkey|keydb)-(?:cli|benchmark)\b/;
const COMMAND_SEPARATOR = /^(?:&&?|\|\|?|;)$/;

/** Flags that mean a password only to some programs. */
const PROGRAM_FLAGS: readonly ProgramFlag[] = [
  { program: REDIS_CLI, flag: /^-a$/ },
  // `mysql -p shop` asks for the password, and shop is the database
  { program: /\b(?:mysql|mariadb)/, flag: /^-p(?=.)/s },
  { program: /\bsshpass$/, flag: /^-p/, isWrapper: true },
  { program: /\b(?:mongo\w*|cqlsh|cypher-shell|rabbitmqadmin|login)$/, flag: /^-p/ },
  { program: /\b(?:sqlcmd|mosquitto_[ps]ub)$/, flag: /^-P/ },
  { program: /\bcurl\b/, flag: /^(?:-[fsSLkiv]*[uU]|--(?:proxy-)?user(?:=|$))/, hasUser: true },
  { program: /\bcurl\b/, flag: /^(?:-b|--cookie)$/ },
  { program: /\betcdctl\b/, flag: /^--user(?:=|$)/, hasUser: true },
];

const ADDRESS_START = /(?<![\w+.-])([a-z][\w+.-]*):\/\//gi;
/** `--write` takes an HTTP method before the address. */
const WHOLE_ADDRESS = /^(?:[A-Z]+ |[\w-]+=)?[a-z][\w+.-]*:\/\//;
/** `$PASSWORD`, `${PASSWORD}` or `$(cat file)`: the shell puts the secret there later. */
const VARIABLE = /^\$(?:[A-Z_][A-Z\d_]*|\{\w+\}|\(\w+ .*\)|\((?:cat|echo|printenv))$/s;
/** `ssh host "sh -c '…'"` has two levels. The limit keeps the time linear for any input. */
const MAX_NESTING = 5;

/** @param text an address, a shell command, or a line that a program printed */
export function findSecrets(text: string): FoundSecret[] {
  // no shell reads an address that stands alone, so its quotes, spaces and $ belong to the password
  const inAddress = WHOLE_ADDRESS.test(text) ? findLogins(text, 'whole text') : [];
  return [...inAddress.map((range) => withValue(text, range)), ...findInCommand(text, 0)];
}

function withValue(text: string, { start, end }: SecretRange): FoundSecret {
  return { start, end, value: text.slice(start, end) };
}

function findInCommand(command: string, nesting: number): FoundSecret[] {
  const words = splitShellWords(command);
  const afterFlags = findAfterFlags(words);
  const ssh = words.findIndex(({ value }) => value === 'ssh');
  const sshIndex = ssh < 0 ? words.length : ssh;
  const inWords = words.flatMap((word, index) => {
    // in `ssh db "PGPASSWORD=… psql"`, the password ends where the nested command says
    const startsQuoted = /['"]/.test(command[word.offsets[0]! - 1] ?? '');
    const isScript = startsQuoted && (index > sshIndex || /^-l?c$/.test(words[index - 1]?.value ?? ''));
    const assignments = isScript && word.value.includes(' ') ? [] : findAssignments(word.value);
    const ranges = [...afterFlags[index]!, ...assignments, ...findInWord(word.value)];
    const isQuotedCommand = nesting < MAX_NESTING && /[\s'"]/.test(word.value);
    return [
      ...ranges
        .map((range) => withValue(word.value, withoutSeparator(word, range)))
        .filter((secret) => !isVariable(word, secret)),
      ...(isQuotedCommand ? findInCommand(word.value, nesting + 1) : []),
    ]
      .filter(({ start, end }) => start < end)
      .map(({ start, end, value }) => ({
        start: word.offsets[start]!,
        end: word.offsets[end - 1]! + 1,
        value,
      }));
  });
  // a quote or a space in a pasted password splits its address into other words than the user meant
  const acrossWords = findLogins(command, 'up to a space')
    .map((range) => withValue(command, range))
    .filter(({ value }) => !VARIABLE.test(value));
  return [...inWords, ...acrossWords];
}

/** In `redis-cli -a secret; echo`, the `;` ends the command. */
function withoutSeparator({ value, isLiteral }: ShellWord, { start, end }: SecretRange): SecretRange {
  const endsCommand = end === value.length && value.endsWith(';') && !isLiteral[end - 1];
  return { start, end: endsCommand ? end - 1 : end };
}

function isVariable(word: ShellWord, { start, value }: FoundSecret): boolean {
  return !word.isLiteral[start] && VARIABLE.test(value);
}

/** For each word, what the words before it mark as a secret. */
function findAfterFlags(words: readonly ShellWord[]): SecretRange[][] {
  const activeFlags = new Set<ProgramFlag>();
  return words.map(({ value, isLiteral }, index) => {
    if (COMMAND_SEPARATOR.test(value) && !isLiteral[0]) {
      activeFlags.clear();
      return [];
    }
    const previous = words[index - 1]?.value ?? '';
    const isRedis = [...activeFlags].some(({ program }) => program === REDIS_CLI);
    // AUTH takes a password, or a user and a password
    const followsAuth =
      isRedis && [previous, words[index - 2]?.value].some((word) => /^auth$/i.test(word ?? ''));
    const isSecret = followsAuth || BEFORE_SECRET.test(previous) || KEYWORD_BEFORE_SECRET.test(previous);
    const ranges = isSecret ? [{ start: 0, end: value.length }] : [];
    for (const flag of activeFlags) {
      const range = findFlagValue(value, previous, flag);
      if (range) ranges.push(range);
      if (range && flag.isWrapper) activeFlags.delete(flag);
    }
    for (const flag of PROGRAM_FLAGS) if (flag.program.test(value)) activeFlags.add(flag);
    if (value.endsWith(';') && !isLiteral.at(-1)) activeFlags.clear();
    return ranges;
  });
}

function findFlagValue(
  word: string,
  previous: string,
  { flag, hasUser }: ProgramFlag,
): SecretRange | undefined {
  const followsFlag = flag.exec(previous)?.[0] === previous;
  const start = followsFlag ? 0 : flag.exec(word)?.[0].length;
  if (start === undefined || start === word.length) return undefined;
  if (!hasUser) return { start, end: word.length };
  const colon = word.indexOf(':', start);
  if (colon < 0) return undefined;
  // `curl -u API_KEY:` passes a key as the user
  const isKeyAsUser = colon === word.length - 1;
  return isKeyAsUser ? { start, end: colon } : { start: colon + 1, end: word.length };
}

function findInWord(word: string): SecretRange[] {
  const logins = findLogins(word, WHOLE_ADDRESS.test(word) ? 'whole text' : 'up to a space');
  return [...logins, ...findHeader(word), ...findInCode(word)];
}

/** `PGPASSWORD=…`, `--token=…` and `?password=…`. An assignment after a space is found in the nested command. */
function findAssignments(word: string): SecretRange[] {
  const firstSpace = word.search(/\s|$/);
  const ranges: SecretRange[] = [];
  for (const { 0: assignment, 1: name, index } of word.matchAll(/(?<![\w.-])([\w.-]+)=/g)) {
    if (index > firstSpace) break;
    if (!SECRET_NAME.test(name!) || index < (ranges.at(-1)?.end ?? 0)) continue;
    const start = index + assignment.length;
    const isParameter = /[?&]/.test(word[index - 1] ?? '');
    const length = isParameter ? word.slice(start).search(/&\w+=|$/) : word.length - start;
    if (!SWITCH.test(word.slice(start, start + length))) ranges.push({ start, end: start + length });
  }
  return ranges;
}

/** `X-Api-Key: …`. In `Authorization: Bearer …`, the scheme stays visible. */
function findHeader(word: string): SecretRange[] {
  const header = /^(?:-H|--header=)?([\w-]+):(?!\/\/)\s*(?:(?:Bearer|Basic|Token|ApiKey) +)?/i.exec(word);
  const isImageTag = /^[a-z]+:\S+$/.test(word) && !/^(?:authorization|cookie|apikey):/.test(word);
  return header && !isImageTag && SECRET_NAME.test(header[1]!)
    ? [{ start: header[0].length, end: word.length }]
    : [];
}

function findInCode(word: string): SecretRange[] {
  return IN_CODE.flatMap((pattern) => [...word.matchAll(pattern)])
    .filter(({ groups }) => groups!['name'] === undefined || SECRET_NAME.test(groups!['name']))
    .map(({ indices }) => {
      const [start, end] = indices!.groups!['secret']!;
      return { start, end };
    });
}

/**
 * Passwords in addresses, from the first colon to the last `@`. That covers every reading of `parseAddress`.
 * @param extent how far an address reaches
 */
function findLogins(text: string, extent: 'whole text' | 'up to a space'): SecretRange[] {
  const ranges: SecretRange[] = [];
  const lastAt = text.lastIndexOf('@');
  let bodyEnd = extent === 'whole text' ? text.length : 0;
  for (const { 0: prefix, 1: scheme, index } of text.matchAll(ADDRESS_START)) {
    if (index < (ranges.at(-1)?.end ?? 0) || index > lastAt) continue;
    const bodyStart = index + prefix.length;
    const remainder = text.slice(bodyStart);
    if (bodyEnd < bodyStart) bodyEnd = bodyStart + remainder.search(/\s|$/);
    const range = findPassword(scheme!, text.slice(bodyStart, bodyEnd), remainder);
    if (range) ranges.push({ start: bodyStart + range.start, end: bodyStart + range.end });
  }
  return ranges.filter(({ start, end }) => start < end);
}

/**
 * @param body the address after `://`
 * @param remainder the body and all text after it
 */
function findPassword(scheme: string, body: string, remainder: string): SecretRange | undefined {
  const user = /^[^:/?#[]*/.exec(body)![0];
  const lastAt = body.lastIndexOf('@');
  const start = user.length + 1;
  if (body[user.length] === ':' && lastAt >= start) return { start, end: lastAt };
  // a login without a colon is the password to redis-cli, and an API key to many HTTP services
  if (user.includes('@'))
    return /^(?:redis|valkey|http)/i.test(scheme) ? { start: 0, end: user.lastIndexOf('@') } : undefined;
  // neither a port nor a variable follows the colon, so it is a password with a space
  const isCutAtSpace = body[user.length] === ':' && !/^(?:\d+(?![\w])|\$|\{n\})/.test(body.slice(start));
  const nextAt = remainder.indexOf('@', start);
  return isCutAtSpace && nextAt > 0 ? { start, end: nextAt } : undefined;
}
