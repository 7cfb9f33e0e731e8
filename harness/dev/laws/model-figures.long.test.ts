import { defineModelFigureTests } from '../testing/across-tiers/model-figures.ts';

defineModelFigureTests('long');
