import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

const CALM = `topology: { shape: star, senders: 1 }
warmup: 1s
duration: 6s
thresholds: { false_positives: <= 0 }`;

function findToxiproxy(parent) {
  const children = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').trim().split(' ');
  return Number(
    children.find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('toxiproxy-server')),
  );
}

test.runIf(existsSync('/proc/thread-self/children'))(
  'a stall of Toxiproxy repeats the trial of a correct detector',
  async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'calm.yaml'), CALM);
    const run = spawnFlatline(
      ['run', 'calm.yaml', '-d', 'fixed:timeout=2s', '-o', 'out', ...JSON_REPORTER_ONLY_FLAGS],
      { cwd },
    );
    await new Promise((begun) => run.stderr.on('data', (text) => text.includes('▸') && begun()));
    await sleep(1000);
    const toxiproxy = findToxiproxy(run.pid);
    process.kill(toxiproxy, 'SIGSTOP');
    await sleep(3000);
    process.kill(toxiproxy, 'SIGCONT');

    const { exitCode, stderr } = await run;
    expect(stderr).toContain('calm: repeating a trial, because Toxiproxy stalled for');
    expect(exitCode).toBe(0);
    const [{ checks, warnings }] = readLatestResult(cwd).scenarios;
    expect(checks).toMatchObject([{ verdict: 'pass' }]);
    expect(warnings).toContainEqual(expect.objectContaining({ id: 'repeated-trials' }));
  },
);
