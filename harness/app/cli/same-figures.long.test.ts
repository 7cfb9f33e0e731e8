/** Checks that all outputs of a run agree, for one built-in scenario of each kind. */
import { test } from 'vitest';
import {
  expectSameFigures,
  isNightlySelection,
  listSelectionsWithFigures,
} from '../../dev/testing/same-figures.ts';

const selections = await listSelectionsWithFigures();

test.each(selections.filter((selection) => !isNightlySelection(selection)))('%s', expectSameFigures);

// The nightly tests run this scenario with all models.
test('systems-crash with three models', () =>
  expectSameFigures('systems-crash', ['system:akka', 'system:cassandra', 'system:etcd']));
