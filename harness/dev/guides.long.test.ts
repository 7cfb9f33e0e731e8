/**
 * Checks that the output shown in the guides is what the commands print. Covers simulated runs, but not
 * examples that read the logs of other systems. The slowest are in the nightly tier.
 */
import { test } from 'vitest';
import { expectDocumentedOutput } from './testing/guide-output.ts';
import { listDocumentedCommandOutputs } from './testing/guides.ts';

test.each(
  listDocumentedCommandOutputs(
    /^run (?!.*--interval).*--simulate|^tune (--system (?!.*\.log)|sentinel\.log)/,
  ),
)('%s: flatline %s prints what it says', expectDocumentedOutput);
