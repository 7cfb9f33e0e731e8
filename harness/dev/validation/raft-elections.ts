/**
 * The script behind `npm run raft-elections`. It repeats the election experiment of the Raft paper, prints
 * the results and writes docs/evidence/raft.md. With another seed, as in `npm run raft-elections -- 7`, it
 * only prints.
 */
import { logToStderr, PUBLISHED_RESULTS_SEED, printAndSavePage } from '../scripts.ts';
import { generateRaftElectionsPage } from './raft.ts';

const seed = Number(process.argv[2] ?? PUBLISHED_RESULTS_SEED);
printAndSavePage(
  await generateRaftElectionsPage(seed, 1000, logToStderr),
  seed === PUBLISHED_RESULTS_SEED ? 'evidence/raft.md' : undefined,
);
