import { expect, test } from 'vitest';
import { describeConnectionFile } from './describe.ts';

const settings = { interval: 2000, timeout: 2000 };
const reports = ({ port, up }) => up(port);
const staysSilent = ({ port }) => port;
const passesOn = (context) => reports(context);
const describe = (exports, source = '') => describeConnectionFile(exports, source).connection;

test('a file with both ends and settings needs nothing, whatever else it exports', () => {
  const unrelated = { environment: 'production', greeting: 1, answer: 42, path: 'x', serverTimeout: 'soon' };
  const connection = describe({ settings, server: reports, client: reports, ...unrelated });
  expect([connection.setup, connection.slips]).toEqual([undefined, undefined]);
});

test('only a client or a watcher that never calls up() is observed', () => {
  const ends = { settings, server: staysSilent, client: staysSilent };
  expect(describe(ends).setup).toEqual({
    observed: ['server', 'client'],
    questions: { lacksSettings: false, mayNotReport: [], serverMayNotWatch: true },
  });
  expect(describe({ ...ends, client: reports, watchers: ['client'] }).setup).toBeUndefined();
});

test('an end that passes its context on is tried first, unless its file mentions up', () => {
  const ends = { settings, server: reports, client: passesOn };
  expect(describe(ends, 'export const client = passesOn; log("up") // Set up the feed.').setup).toEqual({
    questions: { lacksSettings: false, mayNotReport: ['client'] },
  });
  expect(describe(ends, 'export const client = passesOn; up()').setup).toBeUndefined();
});

test('the missing end is built in, and does not watch', () => {
  const { watchers, setup } = describe({ client: reports, greeting: {}, serverTimeout: '30s' });
  expect(watchers).toEqual(['client']);
  expect(setup).toEqual({
    builtInPeer: 'server',
    protocol: { answer: 'text-pong', greeting: 'exported', expectsHeartbeats: true, serverTimeout: 30_000 },
    questions: { lacksSettings: true, mayNotReport: [] },
  });
});

test.each([
  [{ client: reports, setings: settings }, 'the export "setings" is ignored; did you mean "settings"?'],
  [{ client: reports, settings, sever: reports }, 'did you mean "server"?'],
  [{ client: reports, enviroment: 'browser' }, 'did you mean "environment"?'],
  [{ client: reports, environment: 'jsdom' }, "environment = 'jsdom' is ignored; did you mean 'browser'?"],
  [{ client: reports, greetings: 'hello' }, 'did you mean "greeting"?'],
  [{ client: reports, anwser() {} }, 'did you mean "answer"?'],
  [{ client: reports, serverTimeout: 60 }, "if you meant seconds, write '60s'"],
  [{ client: reports, answer: 'pong' }, 'answer must be a function'],
  [{ server: reports, path: 'ws' }, 'path must be a string that starts with a slash'],
  [{ client: reports, watchers: ['server'] }, 'the built-in one is not judged'],
  [{ server: reports, environment: 'browser' }, 'needs a client that is a function'],
  [{ client: (_context, { interval }) => interval }, 'the client reads its settings, so it needs settings'],
  [{ settings: { retries: 3 }, client: (_context, { timeout }) => timeout }, 'the client reads its settings'],
  [{ settings: { interval: 2000, retries: 3 }, client: reports }, 'settings.timeout must be'],
])('rejects %o', (exports, message) => {
  expect(() => describe(exports)).toThrow(message);
});

test.each([
  ['Interval', 'interval'],
  ['intervall', 'interval'],
  ['timeOut', 'timeout'],
])('settings with %s in place of %s are rejected', (name, meant) => {
  expect(() => describe({ settings: { [name]: 5000 }, client: reports })).toThrow(`did you mean "${meant}"?`);
});

test('the options of a library are not taken for misspelt times', () => {
  const options = { pingInterval: 5000, timeoutMs: 5000, time: 1, retries: 3 };
  expect(describe({ settings: options, client: reports }).setup!.questions!.lacksSettings).toBe(true);
});

test('the built-in server takes a heartbeat and a sample message', () => {
  const client = ({ up }) => up((message) => reports(message));
  const { setup, slips } = describe({ client, heartbeat: { interval: '15s' }, message: { price: 1 } });
  expect(setup!.protocol).toMatchObject({ heartbeatInterval: 15_000, hasMessage: true });
  expect(slips).toBeUndefined();
});

const heartbeat = { message: 'ping', interval: 1000 };

test.each([
  { heartbeat: settings },
  { heartbeat: { interval: 30 } },
  { heartbeat: { interval: 'often' } },
  { heartbeat: reports },
  { message: reports },
  { heartbeat, client: () => describe({ heartbeat }) },
])('%o is not sent, and only gets a warning', (exports) => {
  const { setup, slips } = describe({ client: reports, ...exports });
  expect(setup!.protocol).toEqual(describe({ client: reports }).setup!.protocol);
  expect(slips).toHaveLength(1);
});
