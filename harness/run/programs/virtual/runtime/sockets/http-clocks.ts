/** Moves to virtual time those parts of `http` and `http2` that read a clock of their own. */
import { internalBinding, requireInternal } from '../internals.ts';
import { type NativeMethod, replaceMember } from './replace-member.ts';

interface RequestParser {
  /** The request whose headers were parsed last. */
  readonly incoming?: { readonly complete: boolean } | null;
}

/** The parsers of a server's connections. The active ones are within a request, or await their first. */
interface ConnectionsList {
  active(): RequestParser[];
}

interface ParserBinding {
  readonly HTTPParser: { readonly prototype: object; readonly kOnMessageBegin: number };
  readonly ConnectionsList: { readonly prototype: object };
}

interface ParserState {
  /** The position of the connection in the order of arrival. */
  readonly serial: number;
  /** When the request began, or undefined once it has expired. */
  requestStart: number | undefined;
}

type AckListener = (isAcknowledged: boolean, duration: number, ...rest: unknown[]) => void;

const MAX_UINT32 = 0xffff_ffff;

const parserStates = new WeakMap<RequestParser, ParserState>();
let connectionCount = 0;

export function installHttpClocks(): void {
  const binding = internalBinding<ParserBinding>('http_parser');
  trackRequestStarts(binding);
  replaceConnectionQueries(binding);
  replaceDateHeader();
  const { Http2Session } = internalBinding<{ Http2Session: { prototype: object } }>('http2');
  for (const name of ['ping', 'settings']) replaceMember(Http2Session.prototype, name, timeAcknowledgement);
  disableResetRateLimit();
}

/**
 * nghttp2 ends a session whose peer cancels streams too fast, by the real clock. In virtual time, the cancels
 * of an hour would count as those of a moment.
 */
function disableResetRateLimit(): void {
  replaceMember<(options: object) => void>(
    requireInternal<object>('internal/http2/util'),
    'updateOptionsBuffer',
    (update) => (options: object) =>
      update({ ...options, streamResetBurst: MAX_UINT32, streamResetRate: MAX_UINT32 }),
  );
}

/** Node's functions cache the real date, and clear the cache with a timer of whichever node asked first. */
function replaceDateHeader(): void {
  const internalHttp = requireInternal<object>('internal/http');
  const formatDate = () => new Date().toUTCString();
  replaceMember(internalHttp, 'utcDate', () => formatDate);
  if ('utcDateHeader' in internalHttp)
    replaceMember(internalHttp, 'utcDateHeader', () => () => `Date: ${formatDate()}\r\n`);
}

function trackRequestStarts({ HTTPParser }: ParserBinding): void {
  type Initialize = NativeMethod<RequestParser, unknown[]>;
  replaceMember<Initialize>(
    HTTPParser.prototype,
    'initialize',
    (initialize): Initialize =>
      function (...args) {
        const [, , , , connectionsOfServer] = args;
        if (connectionsOfServer) {
          const state: ParserState = { serial: connectionCount++, requestStart: performance.now() };
          parserStates.set(this, state);
          Reflect.set(this, HTTPParser.kOnMessageBegin, () => {
            state.requestStart = performance.now();
          });
        }
        return initialize.apply(this, args);
      },
  );
}

function replaceConnectionQueries({ ConnectionsList }: ParserBinding): void {
  type Query = NativeMethod<ConnectionsList, [], RequestParser[]>;
  const getSerial = (parser: RequestParser) => parserStates.get(parser)?.serial ?? 0;
  // C++ orders the parsers by real time and by their addresses in memory, which differ from run to run.
  for (const name of ['all', 'idle', 'active'])
    replaceMember<Query>(
      ConnectionsList.prototype,
      name,
      (query): Query =>
        function () {
          return query.call(this).sort((first, second) => getSerial(first) - getSerial(second));
        },
    );
  replaceMember(ConnectionsList.prototype, 'expired', () => takeExpiredParsers);
}

/** Follows `ConnectionsList::Expired` in Node's node_http_parser.cc. A timeout of 0 is off. */
function takeExpiredParsers(
  this: ConnectionsList,
  headersTimeout: number,
  requestTimeout: number,
): RequestParser[] {
  const areSwapped = requestTimeout > 0 && headersTimeout > requestTimeout;
  const headersLimit = (areSwapped ? requestTimeout : headersTimeout) || Infinity;
  const requestLimit = (areSwapped ? headersTimeout : requestTimeout) || Infinity;
  const expired: RequestParser[] = [];
  for (const parser of this.active()) {
    const state = parserStates.get(parser);
    if (state?.requestStart === undefined) continue;
    const hasHeaders = parser.incoming?.complete === false;
    const limit = hasHeaders ? requestLimit : Math.min(headersLimit, requestLimit);
    // On a real clock, a check that is due exactly at the limit comes a moment after it.
    if (performance.now() - state.requestStart < limit) continue;
    state.requestStart = undefined;
    expired.push(parser);
  }
  return expired;
}

/** Wraps a method of an HTTP/2 session whose last argument is told the round-trip time of a frame. */
function timeAcknowledgement(sendFrame: NativeMethod<object, unknown[]>): NativeMethod<object, unknown[]> {
  return function (...args) {
    const listener = args.pop() as AckListener;
    const sentAt = performance.now();
    const onAck: AckListener = (isAcknowledged, _realDuration, ...rest) =>
      listener(isAcknowledged, performance.now() - sentAt, ...rest);
    return sendFrame.call(this, ...args, onAck);
  };
}
