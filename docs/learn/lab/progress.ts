/** What a reader has ticked, and where they were in each chapter. It stays on their device; without storage, pages just forget. */

import { currentWording } from './reworded-ticks.ts';

const DONE = 'flatline.done';
const PLACE = 'flatline.place.';

function stored(key: string): string {
  try {
    return localStorage.getItem(key) ?? '';
  } catch {
    return ''; // the reader has forbidden it
  }
}

function store(key: string, text: string): void {
  try {
    localStorage.setItem(key, text);
  } catch {
    // forbidden, or full
  }
}

const all = <E extends HTMLElement>(selector: string): E[] => [...document.querySelectorAll<E>(selector)];
const ticked = (): Set<string> => new Set(stored(DONE).split('\n').filter(Boolean).map(currentWording));

/** Cards and steps of chapters have the sentences of their ticks. */
function showTicks(): void {
  const done = ticked();
  for (const chapter of all('[data-ticks]')) {
    const ticks = chapter.dataset['ticks']!.split('|');
    const count = ticks.filter((sentence) => done.has(sentence)).length;
    chapter.classList.toggle('finished', count === ticks.length);
    chapter.querySelectorAll('.progress i').forEach((mark, i) => mark.classList.toggle('on', i < count));
    const words = chapter.querySelector('.ticked');
    if (words) words.textContent = `${count} of ${ticks.length} done`;
  }
}

export function keepTicks(): void {
  for (const box of all<HTMLInputElement>('.task input')) {
    // the same sentence is the same tick, in a chapter and in the checklist
    const what = box.closest('label')?.textContent?.trim() ?? '';
    box.disabled = false;
    box.checked = ticked().has(what);
    box.addEventListener('change', () => {
      const done = ticked();
      if (box.checked) done.add(what);
      else done.delete(what);
      store(DONE, [...done].join('\n'));
      showTicks();
    });
  }
  showTicks();
  addEventListener('pageshow', showTicks);
}

/** Shows the links that lead back to where the reader was. */
export function offerPlaces(): void {
  for (const link of all<HTMLAnchorElement>('a[data-resume]')) {
    const [id, title] = stored(PLACE + link.dataset['resume']).split('\n');
    if (!id || !title) continue;
    link.hash = id;
    link.textContent = `Continue at “${title}”`;
    link.hidden = false;
  }
}

/** The first section is no place to come back to: everybody passes it, also on the way to where they were. */
export function keepPlace(section: Element): void {
  const chapter = document.querySelector<HTMLElement>('.chapters [data-resume]')?.dataset['resume'];
  const heading = section.firstElementChild;
  if (chapter && heading && section.previousElementSibling?.matches('section'))
    store(PLACE + chapter, `${heading.id}\n${heading.textContent}`);
}
