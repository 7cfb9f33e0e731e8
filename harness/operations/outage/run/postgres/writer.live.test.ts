/** Tests the PostgreSQL writer against a real server: TLS, logins and privileges. */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import postgres from 'postgres';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseUrlWithCredentials } from '../../../../base/secrets/address.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { systems } from '../../../../catalogue/systems/index.ts';
import { createCertificate, hasOpenssl } from '../../../../dev/testing/certificates.ts';
import { flatline } from '../../../../dev/testing/cli.ts';
import { installProgramsForTest } from '../../../../dev/testing/installed-programs.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { waitForStreamOutput } from '../../../../dev/testing/redis.ts';
import { PortPool } from '../../../../run/cluster/live/ports.ts';
import { listRequiredPrograms } from '../../../../run/programs/real/install.ts';
import { checkSandboxSupport } from '../../../../run/programs/real/sandbox-problem.ts';
import { createPostgresWriter } from './writer.ts';

const ACCESS_RULES = `local all all trust
hostssl all certified all cert
hostnossl all encrypted all reject
hostssl all plain all reject
host all all all scram-sha-256
`;

/** Returns the directory of the PostgreSQL programs, or undefined if a server cannot be started here. */
async function findPostgresFolder(): Promise<string | undefined> {
  if ((await checkSandboxSupport()) || !(await hasOpenssl())) return undefined;
  const wanted = listRequiredPrograms(systems['patroni']!).filter(
    ({ needed }) => needed.program === 'postgres',
  );
  const { programs } = await installProgramsForTest(wanted);
  return programs?.[0]?.folder;
}

const programs = await findPostgresFolder();

describe.skipIf(programs === undefined)('a real PostgreSQL', () => {
  let folder: string;
  let port: number;
  let admin: postgres.Sql;
  let server: ReturnType<typeof runAsOrdinaryUser> | undefined;
  let lastNumber = 0;

  /** PostgreSQL refuses to run as root. */
  function runAsOrdinaryUser(program: string, args: readonly string[]) {
    const command = ['--map-user=1000', '--map-group=1000', join(programs!, program), ...args];
    return execa('unshare', command, { cwd: folder, stdin: 'ignore', env: { LC_ALL: 'C' } });
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'flatline-pg-'));
    port = await (await PortPool.open()).take();
    const signed = ['-CA', 'ca.crt', '-CAkey', 'ca.key'];
    await createCertificate(folder, 'ca');
    await createCertificate(folder, 'stranger');
    await createCertificate(folder, 'certified', signed);
    await createCertificate(folder, 'db.test', [...signed, '-addext', 'subjectAltName=DNS:db.test']);
    await runAsOrdinaryUser('initdb', ['-D', 'data', '-U', 'admin', '--no-sync']);
    writeFileSync(join(folder, 'data/pg_hba.conf'), ACCESS_RULES);
    writeFileSync(join(folder, 'pgpass'), `127.0.0.1:${port}:*:me:hunter2\n`, { mode: 0o600 });
    const settings = [
      `port = ${port}`,
      "listen_addresses = '127.0.0.1'",
      `unix_socket_directories = '${folder}'`,
      'fsync = off',
      'ssl = on',
      "ssl_ca_file = '../ca.crt'",
      "ssl_cert_file = '../db.test.crt'",
      "ssl_key_file = '../db.test.key'",
    ];
    appendFileSync(join(folder, 'data/postgresql.conf'), settings.join('\n'));
    server = runAsOrdinaryUser('postgres', ['-D', 'data']);
    await waitForStreamOutput(server.stderr, 'ready to accept connections');
    admin = postgres({ host: folder, port, user: 'admin', database: 'postgres', max: 1, onnotice: false });
    for (const role of ['me', 'certified', 'encrypted', 'plain'])
      await admin.unsafe(`CREATE ROLE ${role} LOGIN SUPERUSER PASSWORD 'hunter2'`);
  }, 120_000);

  afterAll(async () => {
    await admin?.end();
    server?.kill('SIGINT');
    await server;
    rmSync(folder, { recursive: true, force: true });
  }, 60_000);

  /** Writes a number and reads it back. Returns "stored" or the error message. */
  async function write(query: string): Promise<string> {
    const address = `postgres://me:hunter2@127.0.0.1:${port}/postgres?${query.replaceAll('$DIR', folder)}`;
    const writer = createPostgresWriter(parseUrlWithCredentials(address, 'test'), () => undefined);
    const { signal } = new AbortController();
    const number = ++lastNumber;
    try {
      await writer.write(number, signal);
      return (await writer.read!(signal)).includes(number) ? 'stored' : 'lost';
    } catch (error) {
      return getErrorMessage(error);
    }
  }

  test.each([
    ['sslmode=verify-full&sslrootcert=$DIR/ca.crt&host=db.test&hostaddr=127.0.0.1', /^stored$/],
    ['sslmode=verify-full&sslrootcert=$DIR/ca.crt', /does not match/],
    ['sslmode=verify-full&host=db.test&hostaddr=127.0.0.1', /certificate/],
    ['sslmode=verify-ca&sslrootcert=$DIR/ca.crt', /^stored$/],
    ['sslmode=require&sslrootcert=$DIR/stranger.crt', /certificate/],
    ['sslrootcert=$DIR/stranger.crt', /certificate/],
    ['sslmode=prefer&sslrootcert=$DIR/stranger.crt', /^stored$/],
    ['sslmode=require&channel_binding=require&sslsni=0&require_auth=scram-sha-256', /^stored$/],
    ['require_auth=md5', /requirement/],
    ['user=certified&sslcert=$DIR/certified.crt&sslkey=$DIR/certified.key', /^stored$/],
    ['user=encrypted', /^stored$/],
    ['user=encrypted&sslmode=allow', /^stored$/],
    ['user=encrypted&sslmode=disable', /pg_hba/],
    ['user=plain', /^stored$/],
    ['password=wrong', /password authentication failed/],
    ['password=&passfile=$DIR/pgpass', /^stored$/],
    ['host=$DIR&sslmode=verify-full', /^stored$/],
    ['keepalives=1&load_balance_hosts=random&target_session_attrs=any', /^stored$/],
    ['options=-c%20default_transaction_read_only%3Don&target_session_attrs=read-write', /is read-only/],
  ])('%s gives %s', async (query, expected) => {
    expect(await write(query)).toMatch(expected);
  });

  test('reports the name and version of the server', async () => {
    const address = parseUrlWithCredentials(`postgres://me:hunter2@127.0.0.1:${port}/postgres`, 'test');
    const [row] = await admin`SHOW server_version`;
    const writer = createPostgresWriter(address, () => undefined);
    const version = String(row!['server_version']).split(' ')[0];
    expect(await writer.identify!(new AbortController().signal)).toBe(`PostgreSQL ${version}`);
  });

  test('a wrong password ends the measurement without waiting for --limit', async () => {
    const address = `postgres://me:hunter3@127.0.0.1:${port}/postgres`;
    const flags = ['--write', address, '--break', 'true', '--limit', '1h', '-o', createTestFolder()];
    const { exitCode, stderr } = await flatline(['outage', ...flags]);
    expect(exitCode).toBe(3);
    expect(stderr).toContain('password authentication failed');
    expect(stderr).not.toContain('hunter3');
  });

  test('several first writes share one new table', async () => {
    await admin`CREATE DATABASE fresh`;
    const writes = Array.from({ length: 5 }, () => write('dbname=fresh'));
    expect(await Promise.all(writes)).toEqual(Array(5).fill('stored'));
  });

  test.each([
    ['no table', 'DROP TABLE IF EXISTS flatline; REVOKE CREATE ON SCHEMA public FROM PUBLIC', 2],
    ['no grant', 'CREATE TABLE IF NOT EXISTS flatline (n bigint PRIMARY KEY)', 1],
    ['no schema', 'DROP TABLE IF EXISTS flatline; REVOKE ALL ON SCHEMA public FROM PUBLIC', 3],
  ])('a user with %s can write after the statements in the error', async (role, setup, count) => {
    await admin.unsafe(`CREATE ROLE "${role}" LOGIN PASSWORD 'hunter2'; ${setup}`);
    const query = `user=${encodeURIComponent(role)}`;
    const address = `postgres://:hunter2@127.0.0.1:${port}/postgres?${query}`;
    // With this limit, only an error that does not wait for a recovery can end the test in time.
    const flags = ['--write', address, '--break', 'true', '--limit', '1h', '-o', createTestFolder()];
    const { exitCode, stderr } = await flatline(['outage', ...flags]);
    expect(exitCode).toBe(3);
    expect(stderr).not.toContain('hunter2');
    const statements = stderr.match(/(?:CREATE|GRANT) [^;]+;/g) ?? [];
    expect(statements).toHaveLength(count);
    await admin.unsafe(statements.join(' '));
    expect(await write(query)).toBe('stored');
  });
});
