import { expect, test } from 'vitest';
import { checkRecipe, findRecipesWithoutEntry, listRecipeEntries } from './testing/guide-requirements.ts';

test('every recipe that states a requirement has an entry in testing/guide-requirements.ts', () => {
  expect(findRecipesWithoutEntry()).toEqual([]);
});

test.each(listRecipeEntries('fast'))('%s, %s: both verdicts are right', checkRecipe);
