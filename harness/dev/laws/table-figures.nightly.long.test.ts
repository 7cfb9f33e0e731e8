import { defineTableFigureTests, drawTableQuestions } from '../testing/across-tiers/table-figures.ts';
import { drawNightlySeeds } from '../testing/nightly-sample.ts';

defineTableFigureTests(drawNightlySeeds('table figures', 2).flatMap((seed) => drawTableQuestions(seed, 30)));
