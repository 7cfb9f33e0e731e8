/** Tests HTTPS downloads through a proxy's tunnel, with a proxy and a server on loopback. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createCertificate, hasOpenssl } from '../../dev/testing/certificates.ts';
import { startEnvironmentProxy } from '../../dev/testing/http-proxy.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { openDownload } from './download.ts';

const never = new AbortController().signal;

/**
 * Starts a server for releases.test, which redirects to files.test, and a proxy whose tunnels all lead to
 * that server. `tunnels` holds the hosts that the proxy was asked for.
 */
async function startServerBehindProxy(): Promise<{ certificate: string; tunnels: string[] }> {
  const folder = createTestFolder();
  await createCertificate(folder, 'server', ['-addext', 'subjectAltName=DNS:releases.test,DNS:files.test']);
  const certificate = readFileSync(join(folder, 'server.crt'), 'utf8');
  const key = readFileSync(join(folder, 'server.key'));
  const server = createServer({ cert: certificate, key }, ({ headers }, response) => {
    if (headers.host === 'releases.test') response.writeHead(302, { location: 'https://files.test/b' }).end();
    else response.end('content');
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;

  const tunnels: string[] = [];
  const proxy = await startEnvironmentProxy((_, response) => response.end());
  proxy.server.on('connect', ({ url }, client) => {
    tunnels.push(url!);
    client.write('HTTP/1.1 200 Connection Established\r\n\r\n');
    pipeline(client, connect(port, '127.0.0.1'), client, () => undefined);
  });
  return { certificate, tunnels };
}

function trustUntilTestEnds(certificate: string): void {
  const trusted = getCACertificates();
  setDefaultCACertificates([certificate]);
  onTestFinished(() => setDefaultCACertificates(trusted));
}

describe.skipIf(!(await hasOpenssl()))('a download through a tunnel', () => {
  test('follows a redirect to another host', async () => {
    const { certificate, tunnels } = await startServerBehindProxy();
    trustUntilTestEnds(certificate);
    expect(await (await openDownload('https://releases.test/a', never)).text()).toBe('content');
    expect(tunnels).toEqual(['releases.test:443', 'files.test:443']);
  });

  test('refuses a certificate that is not trusted', async () => {
    await startServerBehindProxy();
    await expect(openDownload('https://files.test/b', never)).rejects.toThrow(/self-signed certificate/);
  });

  test('refuses a certificate for another host', async () => {
    trustUntilTestEnds((await startServerBehindProxy()).certificate);
    await expect(openDownload('https://other.test/b', never)).rejects.toThrow(/does not match/);
  });
});
