/** Lists the settings of Node.js that a program can change, so that each process can have its own. */
import { requireInternal } from './internals.ts';

export type PropertyGroup = readonly [target: object, keys: readonly string[]];

/** Presents a pair of functions as a property. */
function asProperty<T>(get: () => T, set: (value: T) => void): PropertyGroup {
  return [Object.defineProperty({}, 'value', { get, set }), ['value']];
}

/** Loads `node:net`, so the handles for sockets must have been replaced. */
export function listNodeSettings(): PropertyGroup[] {
  const dns = requireInternal<typeof import('node:dns')>('node:dns');
  const net = requireInternal<typeof import('node:net')>('node:net');
  const stream = requireInternal<typeof import('node:stream')>('node:stream');
  const tls = requireInternal<object>('node:tls');
  const { defaultOptions } = requireInternal<typeof import('node:util')>('node:util').inspect;
  const { getDefaultHighWaterMark, setDefaultHighWaterMark } = stream;
  return [
    [Buffer, ['poolSize']],
    [defaultOptions, Object.keys(defaultOptions)],
    [requireInternal('node:buffer'), ['INSPECT_MAX_BYTES']],
    [requireInternal('node:events'), ['defaultMaxListeners', 'captureRejections']],
    // `http.setMaxIdleHTTPParsers` sets this.
    [requireInternal<{ parsers: object }>('_http_common').parsers, ['max']],
    [tls, Object.keys(tls).filter((key) => /^(DEFAULT|CLIENT_RENEG)_/.test(key))],
    asProperty(dns.getDefaultResultOrder, dns.setDefaultResultOrder),
    asProperty(net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily),
    asProperty(net.getDefaultAutoSelectFamilyAttemptTimeout, net.setDefaultAutoSelectFamilyAttemptTimeout),
    ...[false, true].map((isObjectMode) =>
      asProperty(
        () => getDefaultHighWaterMark(isObjectMode),
        (size) => setDefaultHighWaterMark(isObjectMode, size),
      ),
    ),
    asProperty(() => process.sourceMapsEnabled, process.setSourceMapsEnabled),
  ];
}
