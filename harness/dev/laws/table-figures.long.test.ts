import { defineTableFigureTests, drawTableQuestions } from '../testing/across-tiers/table-figures.ts';

defineTableFigureTests(drawTableQuestions(1, 10));
