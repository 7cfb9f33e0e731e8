/** Rejects a `--write` that would run as a shell command, but is an address in another notation. */
import { FlatlineError } from '../../../base/util/errors.ts';

/** A shell word that runs nothing: it has no operator, redirection or command substitution. */
const PLAIN_WORD = /(?:[^\s;&|<>()`'"\\]|\\.|'[^']*'|"(?:[^"`$\\]|\\.|\$(?!\())*")*/.source;
const HOST_AND_PORT = /(?:[\w.-]+|\[[\da-fA-F:.]+\]):\d+/.source;
const LOCAL_NAME_OR_IP = /localhost|\d+(?:\.\d+){3}/.source;

const POSTGRES_EXAMPLE = 'postgres://user:password@host:5432/database';

interface Mistake {
  readonly pattern: RegExp;
  readonly message: string;
  readonly fix: string;
}

const MISTAKES: readonly Mistake[] = [
  {
    pattern: new RegExp(`^(?:[A-Za-z_]\\w*=${PLAIN_WORD}(?:[\\s;]+|$))+$`),
    message: 'this text has only assignments, so as a command it would set variables and write nothing',
    fix: `write a connection string as an address, such as ${POSTGRES_EXAMPLE}, or add the command that writes`,
  },
  {
    pattern: /^jdbc:/i,
    message: 'flatline does not accept JDBC addresses',
    fix: `for PostgreSQL, write ${POSTGRES_EXAMPLE}. For another database, write with a command or --client`,
  },
  {
    pattern: new RegExp(
      `^(?:[A-Z]+ )?(?:[\\w.-]*:[^\\s/]*@)?(?:${HOST_AND_PORT}|${LOCAL_NAME_OR_IP})(?:[/?,]\\S*)?$`,
    ),
    message: 'the address has no scheme',
    fix: `begin it with the protocol, as in 'POST http://host:8080/orders/{n}', redis://host:6379 or ${POSTGRES_EXAMPLE}`,
  },
];

/** Throws if the text cannot be a command that writes. The error omits the text, which may hold a password. */
export function rejectMistakenWriteCommand(write: string): void {
  const mistake = MISTAKES.find(({ pattern }) => pattern.test(write.trim()));
  if (mistake)
    throw new FlatlineError('invalid-value', mistake.message, { where: 'flag --write', fix: mistake.fix });
}
