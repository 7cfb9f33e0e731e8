/**
 * Lists the client programs whose exit code shows whether a write was stored. Some programs exit with 0 after
 * a failed write.
 */
import { FlatlineError } from '../../../base/util/errors.ts';

interface KnownProgram {
  readonly name: RegExp;
  /** Matches the program's output after a failed write that still exits with 0. */
  readonly failed?: RegExp;
  /** Tells the user how to change the command. Set if the command, as written, would hide a failure. */
  readonly fix?: string;
}

/**
 * The known client programs. The first entry that matches any part of the command applies, even inside
 * `kubectl exec` or `docker exec`, which pass on the exit code of their command.
 */
const PROGRAMS: readonly KnownProgram[] = [
  // A Redis error begins with its code, as in "READONLY You can't write against a read only replica."
  { name: /\b(?:redis|valkey|keydb)-cli\b/, failed: /^(?:\(error\) )?[A-Z]{3,} \S|^Could not connect/m },
  // When psql reads a file or standard input, it continues after errors.
  { name: /\bpsql\b/, failed: /^(?:psql:.*)?(?:ERROR|FATAL): /m },
  {
    name: /\bcurl\b(?!.*(?:\s-\w*f|--fail))/s,
    fix: 'add -f to curl, which otherwise exits 0 even after “503 Service Unavailable”',
  },
  { name: /\bcurl\b/ },
  { name: /\betcdctl\b/ },
  { name: /\bmongosh\b/, failed: /\bMongo\w*Error\b|acknowledged: false/ },
];

/**
 * Returns the pattern of the output with which a write command reports a failure while exiting with 0, as
 * redis-cli does. Returns undefined if the exit code can be trusted.
 * @throws if flatline cannot tell for this command, so that the user must pass --ok
 */
export function getFailureOutputPattern(command: string): RegExp | undefined {
  const program = PROGRAMS.find(({ name }) => name.test(command));
  if (program && program.fix === undefined) return program.failed;
  throw new FlatlineError('invalid-value', 'flatline cannot tell whether this write command succeeded', {
    where: 'flag --write',
    fix: `${program ? `${program.fix}; or ` : ''}match the output of a successful write, such as --ok "^OK". To rely on the exit code alone, use --ok ".*"`,
  });
}
