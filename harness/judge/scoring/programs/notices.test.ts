import { expect, test } from 'vitest';
import { createLocalAnswerNotice } from '../../../base/notice.ts';
import { mergeNoticeWarnings, toNoticeWarning } from './notices.ts';

test('requests become one warning, without their queries and credentials', () => {
  const urls = ['https://me:secret@b.example/x?token=1#y', 'https://b.example:443/x', 'http://a.example:81/'];
  const warnings = urls.map((url) => toNoticeWarning(createLocalAnswerNotice('GET', url)));
  expect(mergeNoticeWarnings(warnings)).toMatchObject([
    { id: 'answered-locally', subjects: ['GET http://a.example:81/', 'GET https://b.example/x'] },
  ]);
});

test('a token in a path is left out', () => {
  const { subject } = createLocalAnswerNotice('GET', 'https://a.example/v1/bot123:secret/me;session=secret');
  expect(subject).toBe('GET https://a.example/v1/…/…');
});
