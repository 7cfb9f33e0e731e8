/** Which programs tell with their exit code whether a write is stored. Some end with 0 although it failed. */
import { FlatlineError } from '../../base/util/errors.ts';

interface KnownProgram {
  readonly name: RegExp;
  /** What it prints if a write has failed, although its exit code is 0. */
  readonly failed?: RegExp;
  /** What to change if it would hide a failure. */
  readonly fix?: string;
}

/** The first one that is part of the command counts, also inside of `kubectl exec` and `docker exec`, which end as their command does. */
const PROGRAMS: readonly KnownProgram[] = [
  // an error begins with its code, as in "READONLY You can't write against a read only replica."
  { name: /\b(?:redis|valkey|keydb)-cli\b/, failed: /^(?:\(error\) )?[A-Z]{3,} \S|^Could not connect/m },
  // with a file or standard input, it goes on after errors
  { name: /\bpsql\b/, failed: /^(?:psql:.*)?(?:ERROR|FATAL): /m },
  {
    name: /\bcurl\b(?!.*(?:\s-\w*f|--fail))/s,
    fix: 'add -f to curl, which otherwise exits 0 even after “503 Service Unavailable”',
  },
  { name: /\bcurl\b/ },
  { name: /\betcdctl\b/ },
  { name: /\bmongosh\b/, failed: /\bMongo\w*Error\b|acknowledged: false/ },
];

/** @returns what the output of a write looks like that has failed although its command ended with 0 */
export function misleading(command: string): RegExp | undefined {
  const known = PROGRAMS.find(({ name }) => name.test(command));
  if (known && known.fix === undefined) return known.failed;
  throw new FlatlineError('invalid-value', 'flatline cannot tell whether this write command succeeded', {
    where: 'flag --write',
    fix: `${known ? `${known.fix}; or ` : ''}match the output of a successful write, such as --ok '^OK'. To rely on the exit code alone, use --ok '.*'`,
  });
}
