import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MEASUREMENT_REVISIONS } from '../../base/result/revision.ts';
import { listKits } from './kits.ts';
import { measurePinnedFigures, PINNED_FIGURES_FILE } from './pinned-figures.ts';

const released = JSON.parse(readFileSync(join(listKits().at(-1).folder, PINNED_FIGURES_FILE), 'utf8'));

test.each(Object.entries(MEASUREMENT_REVISIONS))(
  'a %s has the figures of the last release, or the next revision',
  async (subject, revision) => {
    const pinned = released[subject];
    expect(revision, 'raise a revision only once per release').toBeOneOf([
      pinned.revision,
      pinned.revision + 1,
    ]);
    if (revision > pinned.revision) return;
    const figures = await measurePinnedFigures(subject);
    expect(figures, `if this change is intended, raise MEASUREMENT_REVISIONS.${subject}`).toEqual(
      pinned.figures,
    );
  },
);
