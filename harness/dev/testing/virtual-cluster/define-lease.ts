/** Writes the definition of the lease in `lease-member.js`, as a user would. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTestFolder } from '../projects.ts';

/** Returns the path of a definition without `log`. Its lease lasts 2 s, so that it survives a stall of the host. */
export function writeLeaseDefinition(
  variant:
    | 'healthy'
    | 'exits'
    | 'waits-for-refusal'
    | 'never-retries'
    | 'forgets'
    | 'from-reply'
    | 'impatient'
    | 'impatient-from-reply'
    | 'gives-up'
    | 'gives-up-late'
    | 'owns-once'
    | 'backs-off'
    | 'wall-clock'
    | 'works-on',
): string {
  const path = join(createTestFolder(), `${variant}.mjs`);
  const exits = variant === 'exits';
  writeFileSync(
    path,
    `import { defineSystem, setting } from 'flatline';
export default defineSystem({
  settings: { lease: setting.duration('2s', 'Length of the lease.') },
  run: {
    members: 3,
    store: 'n1',
    settle: 3000,
    leads: [/^acquired/],
    stepsDown: [/^lost/],
    start: (me, _, { lease }) => [{
      command: ['node', ${JSON.stringify(join(import.meta.dirname, 'lease-member.js'))}, me.name],
      environment: { BUG: '${variant}', EXITS: '${exits ? 1 : ''}', LEASE_MS: String(lease) },
      exitsOnSuspicion: ${exits},
      ready: /^ready/,
    }],
  },
});
`,
  );
  return path;
}
