/** Test helpers that write invalid scenario files, and list the problems that loading them reports. */
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'vitest';
import { FlatlineError } from '../../base/util/errors.ts';
import { LIVE_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import { createTestFolder } from './projects.ts';

/**
 * Loads an invalid scenario, and returns each problem as its line number, the offending text in «», and the
 * message.
 */
export async function collectScenarioErrors(
  text: string,
  extension = 'yaml',
  folder = createTestFolder(),
): Promise<string[]> {
  const path = join(folder, `case-${Math.abs(hash(text))}.${extension}`);
  writeFileSync(path, text);
  const shown = relative(process.cwd(), path);
  const file = shown.startsWith('..') ? path : shown;
  const error = await loadScenario(path, LIVE_CAPABILITIES).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(FlatlineError);
  const { exit, message } = error as FlatlineError;
  expect(exit).toBe(64);
  return message
    .split('\n')
    .filter((line) => !/^ +\d* \|/.test(line))
    .map((line) =>
      line.replace(file, 'FILE').replace(/^FILE:(\d+):(\d+)/, (_, row: string, col: string) => {
        const pointed = /^[^\s,}\]]*/.exec(text.split('\n')[Number(row) - 1]!.slice(Number(col) - 1))![0];
        return `${row} «${pointed}»`;
      }),
    );
}

function hash(text: string): number {
  return [...text].reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) | 0, 7);
}

export const SCENARIO_YAML_HEADER = `description: a test
topology: { shape: star, senders: 3 }
heartbeat: { interval: 100ms }
warmup: 1s
`;
export const buildScenarioYamlWithFault = (fault: string): string => `${SCENARIO_YAML_HEADER}phases:
  - name: a
    for: 10s
    faults:
      - ${fault}
`;
