/**
 * Turns the tutorial's chapters into a course: navigation around each chapter, cards for the index, and
 * experiments embedded in other pages.
 */
import { escapeHtmlAttribute } from './template.ts';

export interface CourseChapter {
  /** The file name without its extension, such as `3-build-it`. */
  readonly name: string;
  /** The chapter's heading, without its number and without the subtitle after the colon. */
  readonly title: string;
  /** The sentences of the checklist under “Done?”, as the page displays them. */
  readonly ticks: readonly string[];
  /** The chapter's rendered HTML, including its static pictures. */
  readonly html: string;
}

export function parseCourseChapter(name: string, markdown: string, html: string): CourseChapter {
  const [, title = name] = /^# \d+\. ([^:\n]*)/m.exec(markdown) ?? [];
  const [, done = ''] = /^### Done\?\n([^#]*)/m.exec(markdown) ?? [];
  const ticks = [...done.matchAll(/^- \[ \] (.*)$/gm)].map(([, sentence]) => sentence!.replaceAll('`', ''));
  return { name, title, ticks, html };
}

const checklistAttribute = ({ ticks }: CourseChapter): string =>
  `data-ticks="${escapeHtmlAttribute(ticks.join('|'))}"`;
const renderResumeLink = ({ name }: CourseChapter): string =>
  `<a href="${name}.html" class="resume" data-resume="${name}" hidden></a>`;

/** Renders a chapter with the list of all chapters above it and the previous and next links below it. */
export function renderChapterWithNavigation(
  chapter: CourseChapter,
  chapters: readonly CourseChapter[],
): string {
  const index = chapters.indexOf(chapter);
  const steps = chapters.map(
    (listed, i) =>
      `<li ${checklistAttribute(listed)}><a href="${listed.name}.html"${listed === chapter ? ' aria-current="page"' : ''}><b>${i + 1}</b> <span>${listed.title}</span></a></li>`,
  );
  const neighbour = (step: number, word: string, fallback: string): string => {
    const other = chapters[index + step];
    const link = other ? `<a href="${other.name}.html">${index + step + 1}. ${other.title}</a>` : fallback;
    return `<span><small>${word}</small>${link}</span>`;
  };
  return `<nav class="chapters" aria-label="All chapters"><p><span>Chapter ${index + 1} of ${chapters.length}</span>${renderResumeLink(chapter)}</p><ol>${steps.join('')}</ol></nav>
${chapter.html.replace(/<em>Chapter \d+ of \d+ · a/, '<em>A')}
<nav class="onward" aria-label="Chapters">${neighbour(-1, 'Previous', '<a href="index.html">All chapters</a>')}${neighbour(1, 'Next', '<a href="choose-a-timeout.html">Choose a timeout</a>')}</nav>`;
}

/**
 * The IDs of the experiments whose pictures serve as chapter thumbnails. A chapter that has none of these
 * experiments uses its first picture.
 */
const THUMBNAIL_EXPERIMENT_IDS = ['interval', 'cost', 'troubles', 'gaps', 'shape', 'split', 'week'];

/** Extracts the static SVG that serves as a chapter's thumbnail. */
export function extractChapterThumbnail({ html }: CourseChapter, size: 'wide' | 'narrow'): string {
  const start = Math.max(...THUMBNAIL_EXPERIMENT_IDS.map((id) => html.search(experimentPattern(id))), 0);
  return new RegExp(`class="${size}-only">.*?(<svg.*?</svg>)`, 's').exec(html.slice(start))![1]!;
}

const experimentPattern = (id: string): RegExp => new RegExp(`<figure class="lab[^>]* id="${id}"`);

/** Replaces the table of chapters in `html` with cards that reuse the text of its rows. */
export function replaceChapterTableWithCards(html: string, chapters: readonly CourseChapter[]): string {
  const cards = chapters.map((chapter, i) => {
    const row = new RegExp(`href="${chapter.name}.html">.*?<td>(.*?)</td><td>(.*?)</td>`).exec(html);
    if (!row) throw new Error(`the table of chapters has no row for ${chapter.name}`);
    return `<li ${checklistAttribute(chapter)}><div class="emblem" aria-hidden="true">${extractChapterThumbnail(chapter, 'narrow')}</div><div><h3><a href="${chapter.name}.html">${i + 1}. ${chapter.title}</a></h3><p>At the end, you can ${row[2]}.</p><p class="progress">${row[1]}<span class="needs-js">${'<i></i>'.repeat(chapter.ticks.length)}<span class="ticked"></span></span></p>${renderResumeLink(chapter)}</div></li>`;
  });
  return html.replace(
    /<div class="scroll".*?<\/table><\/div>/s,
    () => `<ol class="cards">${cards.join('')}</ol>`,
  );
}

/**
 * Replaces each `<!--experiment:id-->` with that experiment and its answer from a chapter. With `on request`
 * after the ID, the experiment's large scripts load only when the reader starts it.
 */
export function embedChapterExperiments(
  text: string,
  chapters: readonly CourseChapter[],
): { readonly html: string; readonly scripts: readonly string[] } {
  const scripts: string[] = [];
  const html = text.replace(
    /<!--experiment:([\w-]+)( on request)?-->/g,
    (_, id: string, onRequest?: string) => {
      const chapter = chapters.find((candidate) => experimentPattern(id).test(candidate.html));
      if (!chapter) throw new Error(`no chapter has the experiment "${id}"`);
      const [experiment] = /^.*?<\/figure>(\s*<details class="found".*?<\/details>)?/s.exec(
        chapter.html.slice(chapter.html.search(experimentPattern(id))),
      )!;
      const borrowed = experiment
        .replace(/<b>Experiment \d+/, '<b>Experiment')
        .replaceAll('<a href="#', `<a href="${chapter.name}.html#`);
      if (!onRequest) {
        scripts.push(`${chapter.name}.js`);
        return borrowed;
      }
      const wake = `<p class="wake needs-js"><button class="main" data-wake="${chapter.name}.js">Start the experiment</button></p>`;
      return borrowed
        .replace('class="lab', 'class="lab asleep')
        .replace('</figcaption>', `</figcaption>${wake}`);
    },
  );
  return { html, scripts };
}
