import { fc, test as property } from '@fast-check/vitest';
import { expect, test } from 'vitest';
import {
  buildCommandsWithPassword,
  findLeakedPasswordParts,
  passwordArbitrary,
} from '../../dev/testing/passwords.ts';
import { createSecretRedactor } from './hide.ts';

test.each([
  ['redis-cli -h db -a hunter2 incr n', 'redis-cli -h db -a ••• incr n'],
  ['redis-cli -a "$REDIS_PASSWORD" incr n', 'redis-cli -a "$REDIS_PASSWORD" incr n'],
  ['curl -f https://me:hunter2@shop.example/', 'curl -f https://me:•••@shop.example/'],
  [
    "curl -f -H 'Authorization: Bearer abc.def' http://shop.example",
    "curl -f -H 'Authorization: Bearer •••' http://shop.example",
  ],
  [
    'PGPASSWORD=hunter2 psql -c "insert into t values (1)"',
    'PGPASSWORD=••• psql -c "insert into t values (1)"',
  ],
  [
    'mysql -uroot -phunter2 -e "insert into t values (1)"',
    'mysql -uroot -p••• -e "insert into t values (1)"',
  ],
  ['curl -f -u me:hunter2 http://shop.example', 'curl -f -u me:••• http://shop.example'],
  ['psql "postgres://db/shop?user=me&password=hunter2"', 'psql "postgres://db/shop?user=me&password=•••"'],
  ['sshpass -p hunter2 ssh db1 reboot', 'sshpass -p ••• ssh db1 reboot'],
  [
    'psql postgres://postgres:postgres@db -c "insert into postgres values (1)"',
    'psql postgres://postgres:•••@db -c "insert into postgres values (1)"',
  ],
  ['kubectl delete pod redis-0', 'kubectl delete pod redis-0'],
  ['POST http://me:Pw1@Winter2026@shop:80/{n}', 'POST http://me:•••@shop:80/{n}'],
  ['psql postgres://me:Zx9/Kq7w@db/shop', 'psql postgres://me:•••@db/shop'],
  ['psql "postgres://me:$PASSWORD@db/shop"', 'psql "postgres://me:$PASSWORD@db/shop"'],
  ["psql 'postgres://me:$PASSWORD@db/shop'", "psql 'postgres://me:•••@db/shop'"],
  ['psql postgres://me@db/shop', 'psql postgres://me@db/shop'],
  ['redis-cli -u redis://hunter2@db ping', 'redis-cli -u redis://•••@db ping'],
  ["PGPASSWORD='correct horse battery' psql", "PGPASSWORD='•••' psql"],
  ['psql "host=db password=hunter2 user=me"', 'psql "host=db password=••• user=me"'],
  ["curl -f -H 'X-Api-Key: abc def' http://shop", "curl -f -H 'X-Api-Key: •••' http://shop"],
  ["curl -f -H 'Authorization: token abc' http://shop", "curl -f -H 'Authorization: token •••' http://shop"],
  ["curl -f -H 'Accept: text/plain' http://shop", "curl -f -H 'Accept: text/plain' http://shop"],
  [`curl -fd '{"password": "a b", "n": {n}}' shop`, `curl -fd '{"password": "•••", "n": {n}}' shop`],
  ['curl -fu sk_test_123: https://shop', 'curl -fu •••: https://shop'],
  ['mongosh -u me -p hunter2 --eval x', 'mongosh -u me -p ••• --eval x'],
  ['psql -p 5432 -h db', 'psql -p 5432 -h db'],
  ['mysql -p shop', 'mysql -p shop'],
  ['redis-cli config set masterauth hunter2', 'redis-cli config set masterauth •••'],
  ['redis-cli -a hunter2; sleep 1', 'redis-cli -a •••; sleep 1'],
  ['redis-cli -a "$(cat secret.txt)" ping', 'redis-cli -a "$(cat secret.txt)" ping'],
  [`ssh db1 "redis-cli -a 'a b' shutdown"`, `ssh db1 "redis-cli -a '•••' shutdown"`],
  ['curl -f http://shop:80/ && ssh me@db1 reboot', 'curl -f http://shop:80/ && ssh me@db1 reboot'],
  [
    `node -e "fetch(u,{headers:{Authorization:'Bearer a.b'}})"`,
    `node -e "fetch(u,{headers:{Authorization:'Bearer •••'}})"`,
  ],
  ["grpcurl -rpc-header=authorization:'Bearer a.b' db", "grpcurl -rpc-header=authorization:'Bearer •••' db"],
  [`curl -fd "{'password':'hunter2'}" shop`, `curl -fd "{'password':'•••'}" shop`],
  ['redis-cli auth default hunter2', 'redis-cli auth ••• •••'],
  ['psql "host=db password = hunter2"', 'psql "host=db password = •••"'],
  [`psql -c "alter user a password 'a b'"`, `psql -c "alter user a password '•••'"`],
  ['sshpass -p hunter2 ssh -p 2222 db1', 'sshpass -p ••• ssh -p 2222 db1'],
  ['docker stop mongo && mkdir -p /tmp/state', 'docker stop mongo && mkdir -p /tmp/state'],
  ['docker stop mongo; mkdir -p /tmp/state', 'docker stop mongo; mkdir -p /tmp/state'],
  ['curl -f http://db:{n}/ && ssh me@db1', 'curl -f http://db:{n}/ && ssh me@db1'],
  ['curl -f -b session=abc http://shop', 'curl -f -b ••• http://shop'],
  ['ssh db "PGPASSWORD=hunter2 pg_ctl stop"', 'ssh db "PGPASSWORD=••• pg_ctl stop"'],
  ["sh -c 'PGPASSWORD=hunter2 pg_ctl stop'", "sh -c 'PGPASSWORD=••• pg_ctl stop'"],
  ['docker run -e "PGPASSWORD=a b" psql', 'docker run -e "PGPASSWORD=•••" psql'],
  ['ssh -o StrictHostKeyChecking=no db', 'ssh -o StrictHostKeyChecking=no db'],
  ['docker kill auth:latest', 'docker kill auth:latest'],
  ['-NOAUTH Authentication required.', '-NOAUTH Authentication required.'],
  // In these commands, a pasted password has broken the shell quoting.
  ["redis-cli -a it's incr n", 'redis-cli -a •••'],
  ['psql postgres://me:ab&cd@db/shop', 'psql postgres://me:•••@db/shop'],
  ['psql postgres://me:ab cd@db/shop', 'psql postgres://me:•••@db/shop'],
])('%s', (typed, shown) => {
  expect(createSecretRedactor([typed], {})(typed)).toBe(shown);
});

test('what a variable holds does not show in answers either', () => {
  expect(createSecretRedactor([], { REDIS_PASSWORD: 'correct horse' })('WRONGPASS correct horse')).toBe(
    'WRONGPASS •••',
  );
});

test('a password in an address also has its real letters', () => {
  expect(createSecretRedactor(['redis://:p%40ss@db'], {})('AUTH p@ss refused')).toBe('AUTH ••• refused');
});

test('a short password does not hide every letter that it has', () => {
  expect(createSecretRedactor(['redis://:e@db'])('the server refused')).toBe('the server refused');
  expect(createSecretRedactor(['redis://:er@db'])('the server refused er')).toBe('the server refused •••');
});

test('hides the fragment of a password that a shell or a resolver quotes', () => {
  expect(createSecretRedactor(['psql postgres://me:ab&Kq7w@db'])('sh: 1: Kq7w@db: not found')).toBe(
    'sh: 1: •••@db: not found',
  );
  expect(createSecretRedactor(['http://me:a@Kq7w/x@db'])('getaddrinfo ENOTFOUND kq7w')).toBe(
    'getaddrinfo ENOTFOUND •••',
  );
});

test('hides a password at which a long line was truncated', () => {
  expect(createSecretRedactor(['redis://:Kq7wZx9abc@db'])('refused Kq7wZx')).toBe('refused •••');
});

property.prop([passwordArbitrary, fc.nat()], { seed: 1, numRuns: 1000 })(
  'no part of a password shows in a command or in the answer of its program',
  (password, choice) => {
    const commands = buildCommandsWithPassword(password);
    const command = commands[choice % commands.length]!;
    const hide = createSecretRedactor([command]);
    const shown = [
      command,
      `running: ${command}`,
      `ERR ${password} refused`,
      JSON.stringify({ got: password }),
    ];
    expect(findLeakedPasswordParts(password, shown.map(hide).join('\n')), command).toEqual([]);
  },
);

test('hides a token of any length', () => {
  const command = `mycli --token ${'ab'.repeat(50_000)} put`;
  expect(createSecretRedactor([command])(command)).toBe('mycli --token ••• put');
});
