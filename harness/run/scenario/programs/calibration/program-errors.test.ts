import { expect, test } from 'vitest';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { createUncaughtErrorNotice } from '../../../programs/connection/role-errors.ts';
import { addProgramErrors, readProgramErrors } from './program-errors.ts';

const UNKNOWN = new FlatlineError('invalid-file', 'no answer fits', { where: 'a.mjs', fix: 'export one' });
const STACK = ['at new URL (node:url:1:1)', 'at get (node_modules/x/x.js:2:2)', 'at read (src/feed.ts:3:7)'];

const crashWith = (reason) => ({ end: { early: { kind: 'crash', node: 'client', reason, stack: STACK } } });
const explain = (...trials) => addProgramErrors(UNKNOWN, trials.map(readProgramErrors));

test('a crash leads with its own line, and each error of another guess follows once', () => {
  expect(explain(crashWith('not JSON'), crashWith('not JSON'), crashWith('no id')).details).toMatchObject({
    code: 'invalid-file',
    message: 'the client crashed: not JSON\n    it also threw:\n    src/feed.ts:3:7: no id',
    where: 'src/feed.ts:3:7',
    fix: expect.stringMatching(/^correct .* export one$/),
  });
});

test('an error that a page survives is listed with its line', () => {
  const thrown = Object.assign(new Error('no id'), { stack: '    at read (/app/feed.ts:3:7)' });
  const notices = [createUncaughtErrorNotice(thrown, '/app/feed.ts')];
  expect(explain({ end: {}, product: { notices } }).message).toMatch(/^no answer fits.*feed.ts:3:7: no id$/s);
});

test('code that threw nothing only gets the advice on its protocol', () => {
  expect(explain({ end: {} })).toBe(UNKNOWN);
});
