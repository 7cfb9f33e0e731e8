import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { LIFECYCLE_CASES } from '../../dev/testing/across-tiers/client-lifecycle.ts';
import { DEPLOYMENT_CASES } from '../../dev/testing/across-tiers/deployment.ts';
import { HALF_EVENT_CASES } from '../../dev/testing/across-tiers/half-event.ts';
import { ONE_SEAT_SERVERS } from '../../dev/testing/one-seat-servers.ts';
import { PLANTED_BUGS } from '../../dev/testing/planted-bugs.ts';
import { PLANTED_DEFECTS } from '../../dev/testing/planted-defects.ts';
import { PLANTED_PAGE_BUGS } from '../../dev/testing/planted-page-bugs.ts';

const RULES_FOLDER = new URL('../../judge/failures/rules/', import.meta.url);

test('each diagnosis of a connection has a planted bug, and a repair or a twin that follows its advice', () => {
  const diagnoses = readdirSync(RULES_FOLDER)
    .filter((file) => !file.endsWith('.test.ts'))
    .flatMap((file) => [
      ...readFileSync(new URL(file, RULES_FOLDER), 'utf8').matchAll(/\brule: '([a-z-]+)'/g),
    ])
    .map(([, rule]) => rule);
  const repaired = [
    ...[...PLANTED_BUGS, ...PLANTED_PAGE_BUGS].flatMap(({ rule, repair }) => (repair ? rule : [])),
    ...PLANTED_DEFECTS.flatMap(({ diagnosis }) => diagnosis ?? []),
    ...LIFECYCLE_CASES.map(({ diagnosis }) => diagnosis),
    ...HALF_EVENT_CASES.flatMap(({ causes }) => causes),
    ...ONE_SEAT_SERVERS.flatMap(([, , , rules]) => rules),
    ...Object.values(DEPLOYMENT_CASES).flatMap(({ failures }) =>
      failures.map((failure) => failure.split(' ')[1]),
    ),
  ];
  expect(new Set(repaired)).toEqual(new Set(diagnoses));
});
