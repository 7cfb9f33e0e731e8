import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import type { Result } from '../base/result.ts';
import { createTestFolder } from '../dev/testing/projects.ts';

const BIN = fileURLToPath(new URL('../app/cli/bin.ts', import.meta.url));
/**
 * These timeouts are far below the heartbeat interval, so every link has a false positive after every
 * heartbeat.
 */
const CONFIGURATIONS = [100, 200, 300, 400, 500].map((ms) => `fixed:timeout=${ms}ms`);

// The test limits the heap instead of measuring memory use. Whether a run fits does not depend on the
// machine's load, or on when garbage is collected.
test.each(['crash-of-100', 'crash-of-10000'])(
  '%s scores a million false positives within a heap of 200 MB',
  async (scenario) => {
    const cwd = createTestFolder();
    const options = ['--simulate', '--jobs', '1', '--seed', '1', '--name', 'it', '--reporter', 'json'];
    await execaNode(BIN, ['run', scenario, ...options, '-d', ...CONFIGURATIONS], {
      cwd,
      nodeOptions: ['--conditions=flatline-source', '--max-old-space-size=200'],
    });
    const result = JSON.parse(readFileSync(join(cwd, '.flatline/runs/it/result.json'), 'utf8')) as Result;
    const counts = result.scenarios[0]!.rows.map(({ metrics }) => metrics['false_positives']!.value!);
    expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThan(1_000_000);
  },
);
