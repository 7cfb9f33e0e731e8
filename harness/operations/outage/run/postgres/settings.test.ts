import { expect, test } from 'vitest';
import { parseUrlWithCredentials } from '../../../../base/secrets/address.ts';
import { formatPostgresHost } from './session.ts';
import { type PostgresSettings, readPostgresSettings } from './settings.ts';

function read(address: string, env: NodeJS.ProcessEnv = {}): PostgresSettings & { warnings: string[] } {
  const warnings: string[] = [];
  const parsed = parseUrlWithCredentials(address, 'test');
  const settings = readPostgresSettings(parsed, { HOME: '/nonexistent', ...env }, (line) =>
    warnings.push(line),
  );
  return { ...settings, warnings };
}

test.each([
  ['postgres://a:1,b/shop', {}, ['a:1', 'b:5432']],
  ['postgres://[::1]:1,[::2]/shop', {}, ['[::1]:1', '[::2]:5432']],
  ['postgres://ignored:9/shop?host=a,::1&port=1,2', {}, ['a:1', '[::1]:2']],
  ['postgres:///shop?host=a,b&port=7', {}, ['a:7', 'b:7']],
  ['postgres://%2Frun%2Fpostgresql/shop', {}, ['/run/postgresql/.s.PGSQL.5432']],
  ['postgres:///shop', { PGHOST: 'a,b', PGPORT: '7' }, ['a:7', 'b:7']],
  ['postgres://c:1/shop', { PGHOST: 'a,b', PGPORT: '7' }, ['c:1']],
  ['postgres:///shop?hostaddr=127.0.0.2', {}, ['127.0.0.2:5432']],
  ['postgres://', {}, ['localhost:5432']],
])('finds the hosts of %s with %o', (address, env, hosts) => {
  expect(read(address, env).hosts.map(formatPostgresHost)).toEqual(hosts);
});

test('prefers a parameter to the rest of the address, and both to a variable', () => {
  const env = { PGUSER: 'env', PGPASSWORD: 'env', PGDATABASE: 'env' };
  expect(read('postgres://a:b@db/c?user=me&password=x+y%26z&dbname=shop', env)).toMatchObject({
    user: 'me',
    password: 'x+y&z',
    database: 'shop',
  });
  expect(read('postgres://:secret@db/my%20shop', env)).toMatchObject({
    user: 'env',
    password: 'secret',
    database: 'my shop',
  });
});

test('keeps the parameters of the client from the server', () => {
  const query = 'keepalives=1&keepalives_idle=7&load_balance_hosts=random&target_session_attrs=any';
  const settings = read(`postgres://a,b/shop?${query}&connect_timeout=2&gssencmode=disable&sslcompression=0`);
  expect(settings).toMatchObject({
    keepaliveIdleSeconds: 7,
    shufflesHosts: true,
    wantedSession: 'any',
    connectTimeout: 2000,
    warnings: [],
  });
  expect(settings.startup).toEqual({ application_name: 'flatline' });
  expect(read('postgres://a?keepalives=0&keepalives_idle=7').keepaliveIdleSeconds).toBe(0);
});

test.each([
  ['application_name=shop&fallback_application_name=other', { application_name: 'shop' }],
  ['options=-c%20a%3D%2B1', { options: '-c a=+1' }],
  ['options=-c+a%3D1+-c+b%3D2', { options: '-c a=1 -c b=2' }],
  ['search_path=app&synchronous_commit=off', { search_path: 'app', synchronous_commit: 'off' }],
])('sends %s to the server', (query, startup) => {
  expect(read(`postgres://db/shop?${query}`).startup).toEqual({ application_name: 'flatline', ...startup });
});

test.each([
  ['', ['encrypts', 'plain']],
  ['sslmode=disable', ['plain']],
  ['sslmode=allow', ['plain', 'encrypts']],
  ['sslmode=require', ['encrypts']],
  ['sslmode=verify-ca', ['verifies']],
  ['sslmode=verify-full', ['verifies']],
  ['ssl=true', ['verifies']],
  ['sslrootcert=system&sslmode=require', ['verifies']],
])('chooses the encryption for "%s"', (query, expected) => {
  const kinds = read(`postgres://db/shop?${query}`).tls.attempts.map((attempt) => {
    if (!attempt) return 'plain';
    return attempt.rejectUnauthorized ? 'verifies' : 'encrypts';
  });
  expect(kinds).toEqual(expected);
});

test.each(['work_mem', 'tcp_keepalives_idle', 'app.user', 'constructor'])(
  'sends the unknown parameter %s as a server setting, as released versions did, and says so',
  (name) => {
    const { startup, warnings } = read(`postgres://db/shop?${name}=64`);
    expect(Object.entries(startup)).toContainEqual([name, '64']);
    expect(warnings).toEqual([expect.stringContaining(name)]);
  },
);

test('names each parameter and variable that it ignores', () => {
  const address = 'postgres://db?keepalives_count=3&tcp_user_timeout=9&max=1&oauth_client_secret=hunter2';
  const { warnings } = read(address, { PGSERVICE: 'shop', PGSSLROOTCERT: '/nonexistent/ca.pem' });
  expect(warnings.map((line) => /^ignored the \w+ (\w+)/.exec(line)?.[1])).toEqual([
    'max',
    'keepalives_count',
    'oauth_client_secret',
    'PGSERVICE',
    'tcp_user_timeout',
    'PGSSLROOTCERT',
  ]);
  expect(warnings.join()).not.toContain('hunter2');
});

test.each([
  ['sslmod=verify-full', 'unknown-name', 'sslmod'],
  ['sslmode=verify', 'invalid-value', 'sslmode'],
  ['sslmode', 'invalid-value', 'no value'],
  ['target_session_attrs=master', 'invalid-value', 'target_session_attrs'],
  ['connect_timeout=2s', 'invalid-value', 'connect_timeout'],
  ['port=1,2', 'invalid-value', 'port'],
  ['port=70000', 'invalid-value', 'port'],
  ['hostaddr=db', 'invalid-value', 'hostaddr'],
  ['require_auth=md5,!none', 'invalid-value', 'require_auth'],
  ['sslnegotiation=direct', 'invalid-value', 'sslnegotiation'],
  ['sslrootcert=/nonexistent/ca.pem', 'invalid-file', 'sslrootcert'],
  ['gssencmode=require', 'unsupported', 'gssencmode'],
  ['service=shop', 'unsupported', 'service'],
])('rejects %s', (query, code, named) => {
  expect(() => read(`postgres://db/shop?${query}`)).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(named) }),
  );
});
