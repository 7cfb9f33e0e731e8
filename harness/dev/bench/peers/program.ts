/**
 * Builds and runs external programs that benchmark third-party implementations. Each program is built once,
 * in the cache directory, and prints its throughput per second.
 */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ExecaError, execa } from 'execa';
import { userCacheFolder } from '../../../base/platform/user-folders.ts';

export interface BenchmarkProgram {
  readonly name: string;
  /** The contents of the program's source files, keyed by relative path. */
  readonly files: Readonly<Record<string, string>>;
  /**
   * The build command with its arguments. Both `build` and `run` execute in the directory of the source
   * files.
   */
  readonly build: readonly [string, ...string[]];
  readonly run: readonly [string, ...string[]];
}

/** The reason why a third-party benchmark cannot run on this machine, such as a missing compiler. */
export interface SkippedBenchmark {
  readonly skipped: string;
}

/**
 * Builds the program unless it is cached. Returns a function that runs the program and resolves to the
 * throughput that it prints, or `SkippedBenchmark` if the build failed.
 */
export async function buildBenchmarkProgram(
  program: BenchmarkProgram,
): Promise<((...args: string[]) => Promise<number>) | SkippedBenchmark> {
  const { name, files, build, run } = program;
  const folder = userCacheFolder(`peer-${name}-${hash('sha256', JSON.stringify(program)).slice(0, 12)}`);
  const builtMarker = join(folder, 'built');
  if (!existsSync(builtMarker)) {
    rmSync(folder, { recursive: true, force: true });
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const [command, ...args] = build;
    try {
      await execa(command, args, { cwd: folder });
    } catch (error) {
      if (!(error instanceof ExecaError)) throw error;
      const reason = error.code === 'ENOENT' ? `${command} is not installed` : error.shortMessage;
      return { skipped: reason.split('\n')[0]! };
    }
    writeFileSync(builtMarker, '');
  }
  const [command, ...runArgs] = run;
  return async (...args) => Number((await execa(command, [...runArgs, ...args], { cwd: folder })).stdout);
}
