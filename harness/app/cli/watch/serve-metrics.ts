/** `flatline watch --metrics`: serves metrics over HTTP for Prometheus to scrape. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { isLoopbackHost } from '../../../base/util/host.ts';
import { formatAddress, listenError } from '../../../operations/record/receiver.ts';
import type { WatchSession } from '../../../operations/watch/judge/session.ts';
import type { WatchListener } from '../../../operations/watch/judge/watch.ts';

/**
 * Creates the metrics listener and its HTTP endpoint, or returns undefined without `--metrics`. The
 * Prometheus client library is loaded only if it is needed.
 */
export async function createMetricsEndpoint(
  flags: { readonly metrics?: number | undefined; readonly metricsHost?: string | undefined },
  interval: Ms,
) {
  const { metrics: port, metricsHost } = flags;
  if (port === undefined) {
    if (metricsHost === undefined) return undefined;
    const fix = 'add a port, such as --metrics 9464';
    throw new FlatlineError('missing-value', '--metrics-host requires --metrics', {
      where: 'flag --metrics-host',
      fix,
    });
  }
  const { WatchMetrics } = await import('../../../operations/watch/judge/metrics.ts');
  const metrics = new WatchMetrics(interval);
  const host = metricsHost ?? '127.0.0.1';
  let server: Server | undefined;
  return {
    listener: metrics as WatchListener,
    /** Starts the HTTP server, and returns the URL of the metrics. */
    serve: async (session: WatchSession, now: () => Ms): Promise<string> => {
      metrics.start(session.watch);
      const text = (): Promise<string> => {
        metrics.updateSessionMetrics(session);
        return metrics.text(session.watch, now());
      };
      server = createMetricsServer(text, isLoopbackHost(host));
      return listen(server, host, port);
    },
    close: () => {
      server?.close();
      server?.closeAllConnections();
    },
  };
}

/**
 * Creates the HTTP server that answers `/metrics`.
 * @param isLocalOnly Whether to reject requests whose Host header is not a local address.
 */
function createMetricsServer(text: () => Promise<string>, isLocalOnly: boolean): Server {
  return createServer((request, response) => {
    response.setHeader('Content-Type', 'text/plain; version=0.0.4; charset=utf-8');
    // Checking the Host header prevents DNS rebinding, by which another site could read the names of peers.
    if (isLocalOnly && !isLoopbackHost(request.headers.host))
      response.writeHead(403).end('use http://127.0.0.1, or allow remote access with --metrics-host\n');
    else if (request.url?.split('?')[0] !== '/metrics') response.writeHead(404).end('see /metrics\n');
    else
      text().then(
        (body) => response.end(body),
        (error: unknown) => response.writeHead(500).end(`${String(error)}\n`),
      );
  });
}

/** Starts listening, and returns the URL of the metrics. */
async function listen(server: Server, host: string, port: number): Promise<string> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) => reject(listenError(error, '--metrics', host, port, '--metrics-host')));
    server.listen({ port, host }, resolve);
  });
  const { port: bound } = server.address() as AddressInfo;
  return `http://${formatAddress(host, bound)}/metrics`;
}
