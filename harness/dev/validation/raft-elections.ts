/**
 * The script behind `npm run raft-elections`. It repeats the election experiment of the Raft paper, prints
 * the results and writes docs/evidence/raft.md. With another seed, as in `npm run raft-elections -- 7`, it
 * only prints.
 */
import { DEFAULT_SEED, log, publish } from '../scripts.ts';
import { generateRaftElectionsPage } from './raft.ts';

const seed = Number(process.argv[2] ?? DEFAULT_SEED);
publish(
  await generateRaftElectionsPage(seed, 1000, log),
  seed === DEFAULT_SEED ? 'evidence/raft.md' : undefined,
);
