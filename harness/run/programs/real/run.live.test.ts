/** A run with a real system that a signal ends saves what it can and leaves nothing running. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS } from '../../../dev/testing/cli.ts';
import { countPreciselyTimedCrashes } from '../../../dev/testing/fault-checks.ts';
import { readRunningTrial, startLiveRun, waitForRecordedTime } from '../../../dev/testing/live-runs.ts';
import { findSurvivingProcesses } from '../../../dev/testing/processes.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const small = fileURLToPath(new URL('../../../dev/testing/real-system/system.ts', import.meta.url));
const problem = await checkSandboxSupport();
const LONG = `warmup: 500ms
duration: 60s
faults:
  - { fault: crash, node: senders, at: 1s, every: 4s, for: 2s }
`;

describe.skipIf(problem)(`a small product${problem ? `: ${problem.message}` : ''}`, () => {
  test('Ctrl-C saves what was recorded, and leaves nothing running', async () => {
    const {
      run: running,
      children,
      cwd,
      result,
    } = await startLiveRun(LONG, ['steady', '-j', '1', '--system', small, ...JSON_REPORTER_ONLY_FLAGS]);
    await waitForRecordedTime(cwd, 3000);
    running.kill('SIGINT');
    expect((await running).exitCode).toBe(130);
    expect(children.filter(({ command }) => command.includes('member.ts')).length).toBe(3);
    expect(await findSurvivingProcesses(children)).toEqual([]);
    // The other scenario had not begun.
    expect(result()).toMatchObject({ state: 'interrupted', scenarios: [{ name: 'long', cluster: 'real' }] });
  });

  test('SIGKILL ends all members, and what was recorded can be scored', async () => {
    const { run: killed, children, cwd } = await startLiveRun(LONG, ['--system', small]);
    await waitForRecordedTime(cwd, 3000);
    // Scoring discards a crash whose time is too uncertain, which can happen to any crash on a busy machine.
    await expect.poll(() => countPreciselyTimedCrashes([readRunningTrial(cwd)])).toBeGreaterThan(0);
    killed.kill('SIGKILL');
    await killed;
    expect(await findSurvivingProcesses(children)).toEqual([]);
    const [id] = readdirSync(join(cwd, 'out', 'runs'));
    // The nodes' data directories can be large, so they must be removed even after SIGKILL.
    const traces = join(cwd, 'out', 'runs', id!, 'traces');
    await expect.poll(() => readdirSync(traces, { recursive: true }).map(String)).not.toContain('long.1/n1');
    expect(readdirSync(traces, { recursive: true }).map(String)).toContain('long.1/n1.log');
    const { stdout } = await flatline(['report', join('out', 'runs', id!), '--json'], { cwd });
    const { state, scenarios } = JSON.parse(stdout) as Result;
    expect(state).toBe('interrupted');
    const product = scenarios[0]!.rows.find(({ modelOf }) => modelOf === undefined);
    expect(product!.figures.crashes).toBeGreaterThan(0);
  });
});
