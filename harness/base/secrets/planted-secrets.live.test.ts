/**
 * Plants a secret in every place from which the text of a program can come, and searches all that a run leaves.
 * `planted-in-cluster.nightly.live.test.ts` has the places of clusters.
 */

import { test } from 'vitest';
import {
  expectNoSecret,
  PLANTED_SECRET,
  PRINT_SECRET_AND_EXIT,
  REDACTED_THROW,
  THROW_SECRET,
} from '../../dev/testing/planted-secrets.ts';

/** The timeout is long, so that a busy host does not invalidate a live trial. */
const SERVER = `
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
export const settings = { interval: 500, timeout: 20_000 };
export const watchers = ['client'];
export async function server({ host, port }) {
  await once(createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(port, host), 'listening');
}`;
const CRASHING_CLIENT = String.raw`${SERVER}
export function client({ host, port, up, down }) {
  const socket = connect(port, host).on('error', () => {});
  socket.write('*2\r\n$4\r\nauth\r\n$16\r\n${PLANTED_SECRET}Payload\r\n');
  socket.once('data', () => {
    up(socket);
    setTimeout(() => {
      console.log('logged Authorization: Token ${PLANTED_SECRET}Stdout');
      console.error('inherited', process.env.FEED_TOKEN);
      down(socket, 'dropped Cookie: a=b; session=${PLANTED_SECRET}Reason');
      crash['token: ${PLANTED_SECRET}Frame']();
    }, 1000);
  });
}
const crash = {
  'token: ${PLANTED_SECRET}Frame'() {
    const password =
      '${PLANTED_SECRET}Excerpt';
    throw new Error('crashed ' + JSON.stringify({ password }));
  },
};`;
/** Its `up` and `down` match only the text before redaction. */
const COMMAND_CLIENT = `${SERVER}
export const client = {
  command: ['node', 'client.mjs', '{host}', '{port}', '--token', '${PLANTED_SECRET}Argument'],
  build: 'true --password ${PLANTED_SECRET}BuildArgument',
  up: /^connected token: (?<peer>${PLANTED_SECRET}Peer)/,
  down: /^lost token: (?<peer>${PLANTED_SECRET}Peer)/,
};`;
const COMMAND_PROGRAM = `
import { connect } from 'node:net';
connect(Number(process.argv[3]), process.argv[2], () => {
  console.log('connected token: ${PLANTED_SECRET}Peer');
  setTimeout(() => {
    console.log('lost token: ${PLANTED_SECRET}Peer');
    console.log('fatal {"secret":"${PLANTED_SECRET}LastLine"}');
    process.exit(3);
  }, 1000);
});`;

const MODES = [
  { mode: 'simulated', flags: ['--simulate'] },
  { mode: 'live', flags: [] },
];
const SYSTEM = ['--system', './it.mjs'];

test.each(MODES)('a $mode function that logs, sends, reports and crashes', ({ flags }) =>
  expectNoSecret(
    { 'it.mjs': CRASHING_CLIENT },
    [...SYSTEM, ...flags],
    [
      'logged Authorization: Token •••',
      'inherited •••',
      'dropped Cookie: •••',
      '$4 auth •••',
      'crashed {"password":"•••"}',
      'at token: •••',
      "  '•••';",
    ],
  ),
);

test.each(MODES)('a $mode command that logs, reports and exits', ({ flags }) =>
  expectNoSecret(
    { 'it.mjs': COMMAND_CLIENT, 'client.mjs': COMMAND_PROGRAM },
    [...SYSTEM, ...flags],
    ['true --password •••', '"reason":"lost token: •••"', '--token •••', 'fatal {"secret":"•••"}'],
  ),
);

/** Reads its files itself, as a program in another language does, and prints values without their names. */
const ENV_FILE_PROGRAM = `
import { readFileSync } from 'node:fs';
const values = ['.env', 'app/.env.local'].map((file) => readFileSync(file, 'utf8').split('=')[1].trim());
console.log('loaded', ...values, readFileSync('settings/prod', 'utf8').split('=')[1]);
${COMMAND_PROGRAM}`;
const ENV_FILES = {
  '.env': `\ufeffAPI_TOKEN=${PLANTED_SECRET}Dotenv\r\n`,
  '.env.venv/pyvenv.cfg': '',
  'app/.env.local': `export SESSION_SECRET=${PLANTED_SECRET}Beside\n`,
  'settings/prod': `DB_PASSWORD=${PLANTED_SECRET}Named`,
};

test.each(MODES)('a $mode command that logs the values of its .env files', ({ flags }) => {
  const system = COMMAND_CLIENT.replace("'client.mjs'", "'app/client.mjs'").replace(
    "'--token'",
    "'--env-file=settings/prod', '--token'",
  );
  return expectNoSecret(
    { ...ENV_FILES, 'it.mjs': system, 'app/client.mjs': ENV_FILE_PROGRAM },
    [...SYSTEM, ...flags],
    ['loaded ••• ••• •••'],
  );
});

test('a build step that prints a value of .env', () => {
  const client = `{ command: 'node it.mjs', up: /up/, down: /down/, build: 'echo got $(cut -d= -f2 .env); false' }`;
  return expectNoSecret(
    { ...ENV_FILES, 'it.mjs': `${SERVER}\nexport const client = ${client};` },
    [...SYSTEM, '--simulate'],
    ['got •••'],
  );
});

test.each(MODES)('a $mode function that throws at its start', ({ flags }) =>
  expectNoSecret(
    { 'it.mjs': `${SERVER}\nexport function client() { ${THROW_SECRET} }` },
    [...SYSTEM, ...flags],
    [REDACTED_THROW],
  ),
);

test.each([
  {
    place: 'the last output of a function',
    source: `export function client() { ${PRINT_SECRET_AND_EXIT} }`,
    quote: 'refused password: •••',
  },
  {
    place: 'an error of loading',
    source: `export function client() {}\n${THROW_SECRET}`,
    quote: REDACTED_THROW,
  },
  {
    place: 'an invalid export',
    source: `export const client = { command: { token: '${PLANTED_SECRET}Export' }, up: /up/, down: /down/ };`,
    quote: "token: '•••'",
  },
  {
    place: 'the output of a build',
    source: `export const client = { command: 'node it.mjs', up: /up/, down: /down/, build: 'echo "Cookie: a=b; c=${PLANTED_SECRET}Build"; false' };`,
    quote: 'exit code 1: Cookie: •••',
  },
  {
    place: 'a command that cannot be simulated',
    source: `export const client = { command: 'DB_PASSWORD=${PLANTED_SECRET}Shell node it.mjs | cat', up: /up/, down: /down/ };`,
    quote: 'DB_PASSWORD=•••',
  },
])('$place', ({ source, quote }) =>
  expectNoSecret({ 'it.mjs': `${SERVER}\n${source}` }, [...SYSTEM, '--simulate'], [quote]),
);

test('the error output of a detector program', () =>
  expectNoSecret(
    { detector: `#!/bin/sh\nread request\necho 'refused password: ${PLANTED_SECRET}Detector' >&2\nexit 3\n` },
    ['--detector', './detector', '--simulate'],
    ['refused password: •••'],
  ));
