/** Runs the pairs of releases that `corpus.long.test.ts` leaves out. */
import { defineReleasePairTests } from '../testing/release-pairs.ts';

defineReleasePairTests('nightly');
