import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { migrateChecklistSentence } from '../../../docs/learn/lab/reworded-ticks.ts';
import { packageRoot } from '../../base/util/host.ts';
import { listDocsMarkdownFiles } from './addresses.ts';
import { embedChapterExperiments, parseCourseChapter } from './course.ts';

const figure = (id: string) =>
  `<figure class="lab asks" id="${id}"><figcaption><b>Experiment 2 · guess</b>${id}?</figcaption></figure>`;
const answer = '<details class="found" open><a href="#more">more</a></details>';
const chapters = [
  parseCourseChapter(
    '1-one',
    '# 1. One: first',
    `<p>before</p>${figure('a')}\n${answer}<p>after</p>${figure('b')}`,
  ),
  parseCourseChapter('2-two', '# 2. Two', figure('c')),
];

test('a page borrows an experiment with its answer and its script, and nothing around it', () => {
  const { html, scripts } = embedChapterExperiments(
    '<!--experiment:a--><!--experiment:c on request-->',
    chapters,
  );
  expect(html.match(/ id="\w+"/g)).toEqual([' id="a"', ' id="c"']);
  expect(html).toContain('href="1-one.html#more"');
  expect(html).not.toMatch(/before|after/);
  expect(scripts).toEqual(['1-one.js']);
  expect(html).toContain('data-wake="2-two.js"');
});

test('an experiment that no chapter has stops the build', () => {
  expect(() => embedChapterExperiments('<!--experiment:gone-->', chapters)).toThrow(/gone/);
});

test('the ticks of a chapter are those below “Done?”', () => {
  const text = '# 7. Last: one\n\n### Done?\n\n- [ ] I ran `it`.\n\n## The whole path\n\n- [ ] Other.\n';
  expect(parseCourseChapter('7-last', text, '')).toMatchObject({ title: 'Last', ticks: ['I ran it.'] });
});

const ticks = listDocsMarkdownFiles('learn').flatMap(
  (name) => parseCourseChapter(name, readFileSync(join(packageRoot(), 'docs/learn', name), 'utf8'), '').ticks,
);

test.each([
  'I can explain why sending twice as often does not notice crashes sooner.',
  'I can name four troubles that break a simple detector.',
  'I found a timeout that meets both targets on the recording.',
  'My detector notices a crash although the clock of the server is wrong.',
  'My own ring notices them too.',
  'My pattern notices both neighbours within the budget.',
  'My pattern stays within the budget and notices crashes in time.',
  'My sender keeps its timetable, and flatline finds no false positive.',
])('a tick that was stored as “%s” still counts', (stored) => {
  expect(ticks).toContain(migrateChecklistSentence(stored));
});

test('current ticks are read as they were stored', () => {
  expect(ticks.map(migrateChecklistSentence)).toEqual(ticks);
});
