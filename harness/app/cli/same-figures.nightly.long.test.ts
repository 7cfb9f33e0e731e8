/** Checks that all outputs of a run agree, for all other built-in scenarios and suites. */
import { test } from 'vitest';
import { drawNightlySample } from '../../dev/testing/nightly-sample.ts';
import {
  expectSameFigures,
  isNightlySelection,
  listSelectionsWithFigures,
} from '../../dev/testing/same-figures.ts';

const selections = await listSelectionsWithFigures();

test.each(drawNightlySample('same-figures', selections.filter(isNightlySelection)))('%s', expectSameFigures);
