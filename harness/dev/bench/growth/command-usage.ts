/** Runs a flatline command from source, and returns its CPU time and peak memory. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';

const BIN = fileURLToPath(new URL('../../../app/cli/bin.ts', import.meta.url));
const USAGE_HOOK_URL = new URL('./usage.ts', import.meta.url).href;

export interface CommandUsage {
  readonly seconds: number;
  readonly megabytes: number;
}

export async function measureCommandUsage(args: readonly string[], cwd: string): Promise<CommandUsage> {
  const file = join(cwd, 'usage.json');
  const { exitCode, stderr } = await execaNode(BIN, args, {
    cwd,
    env: { FLATLINE_USAGE: file },
    nodeOptions: ['--conditions=flatline-source', `--import=${USAGE_HOOK_URL}`],
    reject: false,
  });
  // Exit codes 1 to 3 report the verdict of a completed command, so they are not errors here.
  if (exitCode === undefined || exitCode > 3)
    throw new Error(`flatline ${args.join(' ').slice(0, 200)}: ${stderr}`);
  return JSON.parse(readFileSync(file, 'utf8')) as CommandUsage;
}
