/** Checks that every exercise of the tutorial fails as given, and passes when solved. */
import { chmodSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { median } from '../../base/stats/arrays.ts';
import { packageRoot } from '../../base/util/host.ts';
import { readTrace } from '../../trace/read.ts';
import { listObservations } from '../../trace/trace.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { createTestFolder } from '../testing/projects.ts';

const folder = join(packageRoot(), 'docs/learn');
const chapters = readdirSync(folder).filter((name) => /^\d-.*\.md$/.test(name));

/** Creates a temporary project in which `npx flatline` runs the source code, and returns its directory. */
function project(): string {
  const cwd = createTestFolder();
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(packageRoot(), join(cwd, 'node_modules', 'flatline'));
  const bin = join(packageRoot(), 'harness/app/cli/bin.ts');
  writeFileSync(
    join(cwd, 'npx'),
    `#!/bin/sh\nshift\nexec "${process.execPath}" --conditions=flatline-source "${bin}" "$@"\n`,
  );
  chmodSync(join(cwd, 'npx'), 0o755);
  symlinkSync(process.execPath, join(cwd, 'node'));
  return cwd;
}

/**
 * Returns whether the host delayed a heartbeat past the timeout, although the sender from chapter 1's
 * solution kept its schedule.
 */
function hasStall(file: string): boolean {
  const { at } = listObservations(readTrace(file))[0]!.heard;
  const gaps = Array.from(at.slice(1), (arrival, index) => arrival - at[index]!);
  expect(Math.round(median(gaps)! / 100)).toBe(5);
  return gaps.some((gap) => gap > 800);
}

test.each(drawNightlySample('exercises', chapters))('%s', { timeout: 300_000 }, async (chapter) => {
  const cwd = project();
  const text = readFileSync(join(folder, chapter), 'utf8');
  const ends = { fails: 0, passes: 0 };
  // Follow the chapter as a reader would: save each file and run each command, from top to bottom.
  for (const [, lang, code] of text.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)) {
    const [first, name] = /^(?:#|\/\/) (\S+\.\w+)\n/.exec(code!) ?? [];
    if (name) writeFileSync(join(cwd, name), code!.slice(first!.length));
    if (lang !== 'sh') continue;
    const { exitCode, all } = await execa('bash', ['-c', code!], {
      cwd,
      env: { PATH: `${cwd}${delimiter}${process.env['PATH']}` },
      all: true,
      reject: false,
      timeout: 120_000,
    });
    const [, end] = / {2,}# (fails|passes)\n$/.exec(code!) ?? [];
    const hostStalled =
      end === 'passes' && code!.includes('trace record') && hasStall(join(cwd, 'shop.fltrace'));
    // If the host delayed a heartbeat, either exit code is right. The check fails on the long gap, unless the
    // recorder stalled too and subtracted that time.
    const expected = hostStalled ? expect.toBeOneOf([0, 1]) : end === 'fails' ? 1 : 0;
    expect([code, exitCode], all).toEqual([code, expected]);
    if (end) ends[end as keyof typeof ends]++;
  }
  // Each of the two exercises has a failing attempt and a passing attempt.
  expect(ends.fails, 'tries that fail').toBeGreaterThanOrEqual(2);
  expect(ends.passes, 'solutions').toBeGreaterThanOrEqual(2);
});
