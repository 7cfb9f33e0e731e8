/** The scenarios for pages fail a client with the bug that they are meant for, and pass the legitimate ones. */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import {
  CLIENT_ONLY_PAGE,
  describePageFailures,
  listWarnedProjects,
  PAGE_WITH_SERVER_LIMIT,
  runBackgroundPages,
} from '../../dev/testing/background-page.ts';

const THROTTLED = 'fail false-positive throttled-timer';
const NO_RETURN = 'fail no-recovery no-further-attempt';

const CASES = {
  worker: { scenario: 'hidden', failures: [] },
  'closes-later': { scenario: 'hidden', settings: 'closesAfterGrace=true', failures: [] },
  'unstated-limit': { scenario: 'hidden', source: CLIENT_ONLY_PAGE, failures: [] },
  'lenient-limit': { scenario: 'hidden', source: CLIENT_ONLY_PAGE, settings: 'timeout=45s', failures: [] },
  'stated-limit': { scenario: 'hidden', source: PAGE_WITH_SERVER_LIMIT, failures: [THROTTLED] },
  resumes: { scenario: 'page-freeze', failures: [] },
  'gives-up': { scenario: 'page-freeze', settings: 'givesUpAfterError=true', failures: [NO_RETURN] },
  'hears-offline': { scenario: 'offline', failures: [] },
  'ignores-offline': {
    scenario: 'offline',
    settings: 'ignoresOffline=true',
    failures: ['warn missed-detection offline-ignored'],
  },
};

let result: Result;

beforeAll(async () => {
  result = await runBackgroundPages(CASES, ['--simulate']);
});

test.each(Object.entries(CASES))('%s', (name, { failures }) => {
  expect(describePageFailures(result, name)).toEqual(failures);
});

test('a throttled timer is the client’s fault, and has its line, although the server gave up', () => {
  const { end, location } = result.failures.find(({ diagnosis }) => diagnosis?.rule === 'throttled-timer');
  expect(end).toBe('client');
  expect(location.excerpt.find(({ line }) => line === location.line).text).toContain('setInterval');
});

test('a verdict that depends on flatline’s own limit warns of that limit', () => {
  expect(listWarnedProjects(result, 'unstated-server-timeout')).toEqual(['unstated-limit']);
  expect(listWarnedProjects(result, 'hidden-heartbeat-gap')).toEqual(['lenient-limit']);
});
