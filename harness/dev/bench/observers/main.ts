/**
 * Compares a simulated observer with the same class under `tickAsync` of `@sinonjs/fake-timers` (`npm run bench`).
 * Each figure is the CPU time of one further heartbeat or probe, in a process of its own.
 */
import { execaNode } from 'execa';
import { formatThreeDigits } from '../../../base/util/units.ts';
import { printBenchmarkHeader, printGoal, printRow } from '../print.ts';
import type { Design } from './subjects.ts';

const GOAL_RATIOS: Readonly<Record<Design, number>> = { registry: 1 / 4, prober: 1 / 2 };
const MAX_COST_OF_MANY_PEERS = 2;

async function measure(driver: string, design: string, peers: number): Promise<number> {
  const { stdout } = await execaNode(new URL('./measure.ts', import.meta.url), [driver, design, `${peers}`]);
  const microseconds = Number(stdout);
  printRow(`${driver}, ${design}, ${peers} peers`, `${formatThreeDigits(microseconds)} µs`);
  return microseconds;
}

printBenchmarkHeader('observers in virtual time');
for (const [design, goal] of Object.entries(GOAL_RATIOS)) {
  const ofLibrary = await measure('fake-timers', design, 10);
  const ofFew = await measure('flatline', design, 10);
  const ofMany = await measure('flatline', design, 1000);
  printGoal(
    `${formatThreeDigits(ofFew / ofLibrary)} of the library's time, at most ${goal}`,
    ofFew <= goal * ofLibrary,
  );
  printGoal(
    `${formatThreeDigits(ofMany / ofFew)} times the cost with 1,000 peers, at most ${MAX_COST_OF_MANY_PEERS}`,
    ofMany <= MAX_COST_OF_MANY_PEERS * ofFew,
  );
}
