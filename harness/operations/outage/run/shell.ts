/** Starts the user's commands in a shell, collects their output and kills their process groups. */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { GROUP_LEADER_OPTIONS, signalProcessGroup } from '../../../base/platform/signals.ts';

export interface ShellCommandResult {
  /** The exit code, or null if a signal ended the command. */
  readonly code: number | null;
  /** The command's stdout and stderr combined. Very long output is truncated to its end. */
  readonly output: string;
}

const MAX_OUTPUT_BYTES = 64_000_000;

export function startInShell(command: string, stdio: StdioOptions): ChildProcess {
  return spawn(command, { shell: true, ...GROUP_LEADER_OPTIONS, stdio });
}

/** Returns the negated pid, by which the reaper knows the child's process group. */
export function getProcessGroupId({ pid }: ChildProcess): number | undefined {
  return pid === undefined ? undefined : -pid;
}

/** Kills a command, including any processes that it left running in the background. */
export function killProcessGroup({ pid }: ChildProcess): void {
  if (pid !== undefined) signalProcessGroup(pid, 'SIGKILL');
}

/**
 * How long to wait for more output after a command has exited. A background process can keep the pipes open.
 */
const OUTPUT_GRACE_MS = 200;

/**
 * Waits for a command to end, and resolves with its exit code and output.
 * @param child a process whose stdout and stderr are pipes
 */
export function waitForCommandResult(child: ChildProcess): Promise<ShellCommandResult> {
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let size = 0;
    for (const stream of [child.stdout!, child.stderr!])
      stream.on('data', (part: Buffer) => {
        parts.push(part);
        size += part.length;
        while (size > MAX_OUTPUT_BYTES && parts.length > 1) size -= parts.shift()!.length;
      });
    const finish = (code: number | null): void =>
      resolve({ code, output: Buffer.concat(parts).toString().trim() });
    child.once('error', reject);
    child.once('close', finish);
    child.once('exit', (code) => setTimeout(() => finish(code), OUTPUT_GRACE_MS).unref());
  });
}

/** A heuristic for the line of a command's output that explains a failure. */
const ERROR_LINE = /error|fatal|fail|refused|denied|^[A-Z]{3,} /i;

/**
 * Returns the line of output that best explains why a command failed, or the exit code if there is no output.
 */
export function extractFailureReason({ output, code }: ShellCommandResult): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const line = lines.find((text) => ERROR_LINE.test(text)) ?? lines.at(-1);
  return line?.trim().slice(0, 200) ?? `exit code ${code}`;
}
