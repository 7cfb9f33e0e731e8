import { expect, test } from 'vitest';
import { createSecretRedactor } from './hide.ts';

const redactOutput = createSecretRedactor([], {}, 'output');
const redactSource = createSecretRedactor([], {}, 'source');

test.each([
  ["{ user: 'bob', password: 'two words' }", "{ user: 'bob', password: '•••' }"],
  ['{"password":"a\\"b","apiKey":"k1","n":1}', '{"password":"•••","apiKey":"•••","n":1}'],
  ['{"msg":"{\\"token\\":\\"abc\\"}"}', '{"msg":"{\\"token\\":\\"•••\\"}"}'],
  ['{"token":12345,"n":1}', '{"token":•••,"n":1}'],
  ["DB_PASS: 'cut off in the mid", "DB_PASS: '•••"],
  ['x-auth-token: abc123, next', 'x-auth-token: •••, next'],
  ['ssl.key.password: a,b;c}d', 'ssl.key.password: •••'],
  ['login with password hunter22', 'login with password •••'],
  ['the password is sesame', 'the password is •••'],
  ['wrong password "open sesame" for bob', 'wrong password "•••" for bob'],
  ['password: hunter22\nhunter22 was refused', 'password: •••\n••• was refused'],
  ['Config { password: Some("a b") }', 'Config { password: Some("•••") }'],
  ["{'password': b'a b'}", "{'password': b'•••'}"],
  ["Map(1) { 'token' => 'a b' }", "Map(1) { 'token' => '•••' }"],
  ['{Password:sesame Db:0}', '{Password:••• Db:0}'],
  ['<password>a b</password>', '<password>•••</password>'],
  ['CONNECT\nlogin:bob\npasscode:sesame\n', 'CONNECT\nlogin:bob\npasscode:•••\n'],
  ['PASS sesame\r\n', 'PASS •••\r\n'],
  ['-----BEGIN PRIVATE KEY-----\nab+c\nd==\n-----END', '-----BEGIN PRIVATE KEY-----\n•••-----END'],
  ['Authorization: Token abc', 'Authorization: Token •••'],
  ['authorization: bearer abc', 'authorization: bearer •••'],
  ['Proxy-Authorization: Custom id=1, sig=abc', 'Proxy-Authorization: •••'],
  ['Cookie: theme=dark; session=abc\r\nHost: db', 'Cookie: •••\r\nHost: db'],
  ['"GET / HTTP/1.1\\r\\nCookie: a=b; c=d\\r\\nHost: db"', '"GET / HTTP/1.1\\r\\nCookie: •••\\r\\nHost: db"'],
  ["curl -H 'Cookie: a=b; c=d' shop", "curl -H 'Cookie: •••' shop"],
  ["{ 'set-cookie': [ 'a=b', 'c=d' ], age: 1 }", "{ 'set-cookie': [•••], age: 1 }"],
  ["[('Authorization', 'Token abc')]", "[('Authorization', 'Token •••')]"],
  ['map[Authorization:[Token abc]]', 'map[Authorization:•••'],
  ['AUTH default hunter22', 'AUTH •••'],
  ['AUTH server hunter22', 'AUTH •••'],
  ['redis.AUTH hunter22', 'redis.AUTH •••'],
  ['AUTH\nhunter22', 'AUTH\n•••'],
  ['password:\n  hunter22', 'password:\n  •••'],
  ['config/db.password: hunter22', 'config/db.password: •••'],
  [
    "ERR unknown command 'auth', with args beginning with: 'sesame'",
    "ERR unknown command 'auth', with args beginning with: •••",
  ],
  ['auth sesame\r\nping\r\n', 'auth •••\r\nping\r\n'],
  ['Hello 3 Auth default hunter22 setname me', 'Hello 3 Auth •••'],
  ['*3\r\n$4\r\nAUTH\r\n$3\r\nbob\r\n$2\r\npw\r\n', '*3\r\n$4\r\nAUTH\r\n•••\r\n'],
  ['*2\r\n$4\r\nauth\r\n$2\r\npw\r\n', '*2\r\n$4\r\nauth\r\n•••\r\n'],
  ['sent "*2\\r\\n$4\\r\\nauth\\r\\n$2\\r\\npw"', 'sent "*2\\r\\n$4\\r\\nauth\\r\\n•••'],
  ["command: { name: 'auth', args: [ 'bob', 'pw' ] }", "command: { name: 'auth', args: [ •••] }"],
])('output: %j', (text, expected) => {
  expect(redactOutput(text)).toBe(expected);
});

test.each([
  'passed: 12, tokens: 3, hasToken: true',
  'passed=12 author=bob bypass=cache',
  'FATAL: password authentication failed for user "bob"',
  'SASL: client password must be a string',
  'ERR AUTH <password> called without any password configured for the default user.',
  'WRONGPASS invalid username-password pair or user is disabled.',
  'NOAUTH Authentication required.',
  'AUTH failed, retrying in 2 s',
  'auth ok',
  'auth failed (401)',
  'no token:\n    at login (app.js:3:1)',
  'the auth backend went away',
  'Basic auth is disabled; Bearer token expired',
  'authorization: denied',
  'cannot refresh token: connection refused',
  '{ token: undefined, password: null }',
  'open /run/secrets/db_password: no such file',
  '{"type":"auth","id":1}',
  `SyntaxError: Unexpected token '}', "{"a":}" is not valid JSON`,
  'PASS src/heartbeat.test.js',
  'ws://db:4000 closed\n    at Socket.emit (/app/node_modules/@scope/auth/token.js:12:3)',
])('ordinary output stays: %j', (text) => {
  expect(redactOutput(text)).toBe(text);
});

test.each([
  ["const password = 'hunter22';", "const password = '•••';"],
  ['const DB_PASS: string = `hunter22`;', 'const DB_PASS: string = `•••`;'],
  [
    "connect({ pwd: process.env.PWD_DB, token: env.TOKEN ?? 'dev' });",
    "connect({ pwd: process.env.PWD_DB, token: env.TOKEN ?? '•••' });",
  ],
  ['const token = await fetchToken();', 'const token = await fetchToken();'],
  ["const token =\n  'abc';", "const token =\n  '•••';"],
  ["if (token !== 'abc') close();", "if (token !== '•••') close();"],
  ["request.setHeader('Cookie', 'a=b');", "request.setHeader('Cookie', '•••');"],
  ["socket.write('auth sesame\\r\\n');", "socket.write('auth •••');"],
  ["fail('bad password: abc'); // token: def", "fail('bad password: •••'); // token: •••"],
  [`log(\`token: $\{read({ token: id })}\`);`, `log(\`token: $\{read({ token: id })}\`);`],
  ["write('GET / HTTP/1.1\\r\\nCookie: a=b; c=d\\r\\n');", "write('GET / HTTP/1.1\\r\\nCookie: •••\\r\\n');"],
  ["await redis.auth('bob', 'pw');", 'await redis.auth(•••);'],
  ['const headers = { cookie: jar.read() };', 'const headers = { cookie: jar.read() };'],
])('source: %j', (text, expected) => {
  expect(redactSource(text)).toBe(expected);
});

test('a variable of several lines is redacted line by line', () => {
  const redact = createSecretRedactor([], { TLS_KEY: '{\nMIIEvQIBADANBgkqhkiG\n}' }, 'output');
  expect(['{', 'MIIEvQIBADANBgkqhkiG'].map(redact)).toEqual(['{', '•••']);
});

/** The coarsest resolution of CPU time, which is that of Windows. */
const CPU_CLOCK_TICK_US = 15_625;

function measureRedaction(texts) {
  const before = process.threadCpuUsage();
  for (const text of texts) redactOutput(text);
  const { user, system } = process.threadCpuUsage(before);
  return user + system;
}

test.each([
  ['password', ' '],
  ['password:', ' '],
  ['password:"', '\\'],
  ['', 'token=a,'],
  ['', 'cookie:["'],
  ['', "'cookie: "],
  ['', 'auth is '],
  ['', '<token>'],
  ['', 'x-'],
  ['', 'a://a/'],
  ['see ', 'a://a/'],
  ['', '?key=no&'],
])('the time is linear for %j and many %j', (start, unit) => {
  const createText = (length) => `${start}${unit.repeat(length / unit.length)} @`;
  const inParts = measureRedaction(Array(40).fill(createText(1000)));
  // A garbage collection can take longer than the search, so the least of three times counts.
  const atOnce = Math.min(...Array.from({ length: 3 }, () => measureRedaction([createText(40_000)])));
  // The ratio is 1 for a linear search and up to 40 for a quadratic one, on any machine.
  expect(atOnce).toBeLessThan(8 * Math.max(inParts, CPU_CLOCK_TICK_US));
});
