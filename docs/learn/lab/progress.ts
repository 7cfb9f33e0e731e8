/**
 * Saves the reader's ticked checkboxes and position in each chapter in localStorage. If storage is
 * unavailable, pages work but forget the progress.
 */

import { migrateChecklistSentence } from './reworded-ticks.ts';

const DONE_KEY = 'flatline.done';
const POSITION_KEY_PREFIX = 'flatline.place.';

function readStorage(key: string): string {
  try {
    return localStorage.getItem(key) ?? '';
  } catch {
    return ''; // Storage is blocked.
  }
}

function writeStorage(key: string, text: string): void {
  try {
    localStorage.setItem(key, text);
  } catch {
    // Storage is blocked or full, so the progress is not saved.
  }
}

const queryAll = <E extends HTMLElement>(selector: string): E[] => [
  ...document.querySelectorAll<E>(selector),
];
const readTickedSentences = (): Set<string> =>
  new Set(readStorage(DONE_KEY).split('\n').filter(Boolean).map(migrateChecklistSentence));

/**
 * Updates the progress indicator of each chapter. The `data-ticks` attribute of the chapter's element lists
 * the sentences of its checklist.
 */
function showProgress(): void {
  const done = readTickedSentences();
  for (const chapter of queryAll('[data-ticks]')) {
    const ticks = chapter.dataset['ticks']!.split('|');
    const count = ticks.filter((sentence) => done.has(sentence)).length;
    chapter.classList.toggle('finished', count === ticks.length);
    chapter.querySelectorAll('.progress i').forEach((mark, i) => mark.classList.toggle('on', i < count));
    const words = chapter.querySelector('.ticked');
    if (words) words.textContent = `${count} of ${ticks.length} done`;
  }
}

/** Restores the checklist's checkboxes from storage, and saves every change. */
export function persistChecklistProgress(): void {
  for (const box of queryAll<HTMLInputElement>('.task input')) {
    // A checkbox is identified by its sentence, so a chapter and the overall checklist share its state.
    const sentence = box.closest('label')?.textContent?.trim() ?? '';
    box.disabled = false;
    box.checked = readTickedSentences().has(sentence);
    box.addEventListener('change', () => {
      const done = readTickedSentences();
      if (box.checked) done.add(sentence);
      else done.delete(sentence);
      writeStorage(DONE_KEY, [...done].join('\n'));
      showProgress();
    });
  }
  showProgress();
  addEventListener('pageshow', showProgress);
}

/** Shows a "Continue at …" link for each chapter in which the reader has a saved position. */
export function showResumeReadingLinks(): void {
  for (const link of queryAll<HTMLAnchorElement>('a[data-resume]')) {
    const [id, title] = readStorage(POSITION_KEY_PREFIX + link.dataset['resume']).split('\n');
    if (!id || !title) continue;
    link.hash = id;
    link.textContent = `Continue at “${title}”`;
    link.hidden = false;
  }
}

/**
 * Saves `section` as the reader's position in this chapter. The first section is never saved, because the
 * reader also passes it on the way back to the saved position.
 */
export function saveReadingPosition(section: Element): void {
  const chapter = document.querySelector<HTMLElement>('.chapters [data-resume]')?.dataset['resume'];
  const heading = section.firstElementChild;
  if (chapter && heading && section.previousElementSibling?.matches('section'))
    writeStorage(POSITION_KEY_PREFIX + chapter, `${heading.id}\n${heading.textContent}`);
}
