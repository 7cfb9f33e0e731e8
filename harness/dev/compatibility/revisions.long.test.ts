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
    // A row that is new, or has another revision of its own, may have any figures.
    const expected = Object.entries(pinned.figures).map(([row, before]) => [
      row,
      figures[row]?.revision === before.revision ? before : expect.any(Object),
    ]);
    const advice = `if this change is intended, add to ROW_REVISIONS, or raise MEASUREMENT_REVISIONS.${subject}`;
    expect(figures, advice).toEqual(expect.objectContaining(Object.fromEntries(expected)));
  },
);
