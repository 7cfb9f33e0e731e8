/** Selects the test files that a change can affect. */
import { posix } from 'node:path';
import type { SourceFile } from '../testing/source-files.ts';
import { listReferencedPaths } from './references.ts';

/** Every test depends on these files. */
const GLOBAL_INPUTS = ['package.json', 'package-lock.json', 'vitest.config.ts'];

const BUILD_SCRIPT = 'harness/dev/build.ts';
/** The files that run the build through npm, so that their code does not name it. */
const USERS_OF_BUILD = ['harness/dev/testing/package.ts', 'harness/dev/walkthrough.nightly.long.test.ts'];

export interface AffectedTests {
  readonly tests: readonly string[];
  /** The changed files that no test is known to read. */
  readonly unreached: readonly string[];
}

/**
 * @param scripts all TypeScript and JavaScript files of the repository
 * @param changed the files that were added, edited or deleted
 */
export function findAffectedTests(scripts: readonly SourceFile[], changed: readonly string[]): AffectedTests {
  const allTests = scripts.map(({ path }) => path).filter(isTestFile);
  const readers = indexReaders(scripts);
  const selected = new Set<string>();
  const unreached: string[] = [];
  for (const path of changed) {
    const affected = findTransitiveReaders(path, readers);
    const isGlobal = GLOBAL_INPUTS.some((input) => affected.has(input));
    const tests = isGlobal ? allTests : allTests.filter((test) => affected.has(test));
    for (const test of tests) selected.add(test);
    if (tests.length === 0 && !isTestFile(path)) unreached.push(path);
  }
  return { tests: [...selected].sort(), unreached };
}

function isTestFile(path: string): boolean {
  return path.endsWith('.test.ts');
}

/** Maps each file or directory to the scripts that refer to it. */
function indexReaders(scripts: readonly SourceFile[]): Map<string, string[]> {
  const readers = new Map([[BUILD_SCRIPT, [...USERS_OF_BUILD]]]);
  for (const script of scripts) {
    for (const path of listReferencedPaths(script)) {
      if (!readers.has(path)) readers.set(path, []);
      readers.get(path)!.push(script.path);
    }
  }
  return readers;
}

/** Returns `start` and every script that refers to it or to a directory above it, directly or not. */
function findTransitiveReaders(start: string, readers: ReadonlyMap<string, readonly string[]>): Set<string> {
  const found = new Set([start]);
  // Iteration over a set also visits the entries that are added on the way.
  for (const file of found) {
    // Code that reads a whole directory, such as the build, leaves out its tests.
    if (isTestFile(file)) continue;
    for (let path = file; path !== '.'; path = posix.dirname(path)) {
      for (const reader of readers.get(path) ?? []) found.add(reader);
    }
  }
  return found;
}
