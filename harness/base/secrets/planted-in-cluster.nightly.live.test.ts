/** Plants a secret in the output of a cluster's nodes, and in the errors of its definition. */

import { test } from 'vitest';
import {
  expectNoSecretOfCluster,
  PLANTED_SECRET,
  PRINT_SECRET_AND_EXIT,
  REDACTED_THROW,
  THROW_SECRET,
} from '../../dev/testing/planted-secrets.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { checkSandboxSupport } from '../../run/programs/real/sandbox-problem.ts';

const THROWING_FORM = `async form() { ${THROW_SECRET} }`;

test.each([
  { place: 'an error of start()', run: `start() { ${THROW_SECRET} }` },
  { place: 'an error of form()', run: THROWING_FORM },
  { place: 'an uncaught error', run: `async form() { setTimeout(() => { ${THROW_SECRET} }); }` },
])('$place in a simulated cluster', ({ run }) =>
  expectNoSecretOfCluster(run, ['--simulate'], REDACTED_THROW),
);

test.skipIf(await checkSandboxSupport())('an error of form() in a live cluster', () =>
  expectNoSecretOfCluster(THROWING_FORM, [], REDACTED_THROW),
);

const EXITING_NODE = {
  run: `start: ({ name }) => [{
    command: ['node', 'node.mjs', '--token', '${PLANTED_SECRET}Argument'],
    environment: { DB_PASSWORD: '${PLANTED_SECRET}Environment' },
    files: { 'node.mjs': ${JSON.stringify(`console.error('got', process.argv[3], process.env.DB_PASSWORD); ${PRINT_SECRET_AND_EXIT}`)} },
    ready: /ready/,
  }]`,
  quote: 'got ••• ••• | refused password: •••',
};

test('the last output of a simulated node', () =>
  expectNoSecretOfCluster(EXITING_NODE.run, ['--simulate'], EXITING_NODE.quote));

test.skipIf(await checkSandboxSupport())('the last output of a live node', () =>
  expectNoSecretOfCluster(EXITING_NODE.run, [], EXITING_NODE.quote),
);

test.skipIf(await checkSandboxSupport())('a value of the .env beside the program of a live node', () => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    '.env': `API_TOKEN=${PLANTED_SECRET}Dotenv`,
    'node.mjs': `process.loadEnvFile(import.meta.dirname + '/.env');
      console.error('got', process.env.API_TOKEN);
      process.exit(3);`,
  });
  const run = `start: () => [{ command: ['node', '${folder}/node.mjs'], ready: /ready/ }]`;
  return expectNoSecretOfCluster(run, [], 'got •••');
});
