import { test } from 'vitest';
import { checkRecipe, listRecipeEntries } from './testing/guide-requirements.ts';

test.each(listRecipeEntries('slow'))('%s, %s: both verdicts are right', checkRecipe);
