/**
 * Serves what npm has cached as a registry on loopback, and makes no request itself.
 * Arguments: npm's script, its cache directory, the registry that filled the cache, and the port.
 */
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';

const [npm, cache, registry, port] = process.argv.slice(2) as [string, string, string, string];
const requireFromNpm = createRequire(npm);
const cacache = requireFromNpm('cacache') as { get(folder: string, key: string): Promise<{ data: Buffer }> };

createServer(({ url }, response) => {
  const key = `make-fetch-happen:request-cache:${registry.replace(/\/$/, '')}${url}`;
  cacache.get(join(cache, '_cacache'), key).then(
    ({ data }) => response.end(data),
    () => response.writeHead(404).end('{}'),
  );
}).listen(Number(port), '127.0.0.1');
