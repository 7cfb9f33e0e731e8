/** Writes the definition of a cluster of the programs in this directory, as a user would. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LeadershipLog } from '../../../trace/trace.ts';
import { createTestFolder } from '../projects.ts';

interface ClusterOptions {
  readonly transport: 'udp' | 'tcp';
  /** The bug to plant, which the program describes. */
  readonly bug?: string;
  /** Source code of more fields of `run`. It can call `member(me, all, values)`, and `file(name)` for a path. */
  readonly run?: string;
}

/** Returns the path of the definition. Its nodes send heartbeats every 100 ms, and wait 500 ms for them. */
export function writeClusterDefinition({ transport, bug = '', run = '' }: ClusterOptions): string {
  const path = join(createTestFolder(), `${bug || 'healthy'}.mjs`);
  writeFileSync(
    path,
    `import { defineSystem, logLines, setting } from 'flatline';
const file = (name) => ${JSON.stringify(import.meta.dirname)} + '/' + name;
function member(me, all, { timeout }) {
  const peers = all.filter((other) => other !== me).map(({ name }) => name);
  return {
    command: ['node', file('${transport}-member.js'), me.name, ...peers],
    environment: { BUG: '${bug}', TIMEOUT_MS: String(timeout) },
    files: { 'peers.json': JSON.stringify(peers) },
    ready: /^ready/,
  };
}
export default defineSystem({
  settings: { timeout: setting.duration('500ms', 'Silence after which a peer is suspected.') },
  model: ({ timeout }) => ({ interval: 100, use: 'fixed', with: { timeout } }),
  log: logLines({ suspicion: 'suspects', suspect: [/^suspects (?<peer>.+)/], trust: [/^trusts (?<peer>.+)/] }),
  run: { members: 3, settle: 1000, start: (...node) => [member(...node)], ${run} },
});
`,
  );
  return path;
}

/** Returns the path of the definition of a cluster that elects a leader. Its allowance is about 1.5 s. */
export function writeElectingClusterDefinition(bug: string, stepDowns: LeadershipLog['stepDowns']): string {
  const fields = [
    `start: (me, ...rest) => [{ ...member(me, ...rest), command: ['node', file('electing-member.js'), me.name] }]`,
    'leads: [/^leading/]',
    ...(stepDowns === 'logged' ? ['stepsDown: [/^following/]'] : []),
  ];
  return writeClusterDefinition({ transport: 'udp', bug, run: fields.join(', ') });
}
