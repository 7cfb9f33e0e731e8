/** Holds the virtual timers, promises and clocks to those of Node.js, on drawn programs. */
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { Rehearsal } from '../observers/rehearsal.ts';
import { hostTurns } from '../observers/virtual-observer.ts';
import { importWithDeferredWorkStandIns } from './deferred-work.ts';

const PROGRAMS = new URL('../../dev/testing/subjects/timer-programs.js', import.meta.url);
const SEEDS = Array.from({ length: 20 }, (_, seed) => seed);

async function runInVirtualTime(seed) {
  const { runTimerProgram } = await importWithDeferredWorkStandIns(() => import(PROGRAMS.href));
  let rounds: unknown;
  const definition = defineDetector({
    observer: () => void runTimerProgram(seed).then((all) => (rounds = all)),
  });
  return hostTurns(() => {
    const rehearsal = new Rehearsal({ definition, params: {}, interval: 1000 }, { peers: ['n1'], seed });
    rehearsal.run(1000);
    return rehearsal.failure ?? rounds;
  });
}

test('drawn programs have the same order of events as under Node.js', async () => {
  const script = `import { runTimerProgram } from '${PROGRAMS}';
    for (const seed of ${JSON.stringify(SEEDS)}) console.log(JSON.stringify(await runTimerProgram(seed)));`;
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script], { lines: true });
  const real = stdout.map((line) => JSON.parse(line));
  expect(real.flat(2).length).toBeGreaterThan(1000);
  for (const seed of SEEDS) expect(await runInVirtualTime(seed), `seed ${seed}`).toEqual(real[seed]);
});
