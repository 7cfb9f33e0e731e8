/** What a program changes in Node.js stays its own, and every clock is virtual. Otherwise there is a warning. */
import { describe, expect, test } from 'vitest';
import { simulatePrograms } from '../../../../dev/testing/virtual-programs.ts';
import type { ProgramSetup } from '../../../../dev/testing/virtual-programs-types.ts';

const MODULES = 'async_hooks buffer diagnostics_channel dns events http net os perf_hooks stream tls util vm';
const IMPORTS = MODULES.split(' ')
  .map((id) => `import ${id} from 'node:${id}';`)
  .join(' ');

type Change = [change: string, read: string, changed: string];

function assign(property: string, value: string): Change {
  return [`${property} = ${value}`, property, value.replaceAll("'", '')];
}

function call(setter: string, value: string): Change {
  return [`${setter}(${value})`, `${setter.replace('.set', '.get')}()`, value.replaceAll("'", '')];
}

/** These belong to a process whenever it makes them. */
const SETTINGS: Change[] = [
  assign('events.defaultMaxListeners', '33'),
  assign('events.captureRejections', 'true'),
  assign('Error.stackTraceLimit', '3'),
  assign('tls.DEFAULT_MIN_VERSION', "'TLSv1.3'"),
  assign('util.inspect.defaultOptions.depth', '7'),
  assign('buffer.INSPECT_MAX_BYTES', '7'),
  assign('process.title', "'mine'"),
  assign('globalThis.performance', "'mine'"),
  assign('globalThis.created', "'mine'"),
  ["globalThis.setInterval = 'mine'", "setInterval === 'mine'", 'true'],
  ["Object.defineProperty(globalThis, 'clearTimeout', { value: 'mine' })", "clearTimeout === 'mine'", 'true'],
  assign("globalThis[Symbol.for('undici.globalDispatcher.1')]", "'mine'"),
  ["Object.defineProperty(globalThis, 'fixed', { value: 1, configurable: false })", 'globalThis.fixed', '1'],
  call('net.setDefaultAutoSelectFamily', 'false'),
  call('net.setDefaultAutoSelectFamilyAttemptTimeout', '777'),
  call('dns.setDefaultResultOrder', "'ipv6first'"),
  ['stream.setDefaultHighWaterMark(false, 7)', 'new stream.Readable().readableHighWaterMark', '7'],
  ["Error.prepareStackTrace = () => 'mine'", "new Error().stack === 'mine'", 'true'],
  ["diagnostics_channel.subscribe('c', () => {})", "diagnostics_channel.hasSubscribers('c')", 'true'],
  [
    "diagnostics_channel.channel('s').bindStore(new async_hooks.AsyncLocalStorage())",
    "diagnostics_channel.hasSubscribers('s')",
    'true',
  ],
  ["process.env.TZ = 'Asia/Kathmandu'", 'new Date().getTimezoneOffset()', '-345'],
];

/** These belong to a process if it makes them while its modules load. */
const PATCHES: Change[] = [
  assign('process.mine', '1'),
  assign("process[Symbol.for('mine')]", '1'),
  assign('http.mine', '1'),
  assign('Object.prototype.mine2', '1'),
  ["Object.defineProperty(globalThis, 'navigator', { value: 'mine' })", 'navigator', 'mine'],
  ["Object.defineProperty(globalThis, 'WebSocket', { value: 'mine' })", "WebSocket === 'mine'", 'true'],
  ["Object.defineProperty(os, 'queue', { get: () => 1 })", 'os.queue', '1'],
  ['Object.defineProperties(Math, { TAU: { value: 6 } })', 'Math.TAU', '6'],
  ['delete globalThis.fetch', 'typeof fetch', 'undefined'],
];

/** For each function that differs from a live run, a use of it. */
const UNSIMULATED = {
  'perf_hooks.performance.mark': "performance.mark('m')",
  'perf_hooks.performance.measure': "performance.measure('m')",
  'perf_hooks.performance.eventLoopUtilization': 'performance.eventLoopUtilization()',
  'perf_hooks.monitorEventLoopDelay': 'perf_hooks.monitorEventLoopDelay()',
  'vm.Script.prototype.runInContext': "vm.runInNewContext('Date.now()')",
  'async_hooks.createHook': 'async_hooks.createHook({})',
  'console.count': 'console.count()',
  'module.registerHooks': "process.getBuiltinModule('module').registerHooks({})",
  'the timeStamp of an earlier Event': "const event = new Event('e'); setTimeout(() => event.timeStamp, 1)",
};

function alone(source: string): ProgramSetup {
  return { files: { 'a.mjs': `${IMPORTS}\n${source}` }, nodes: { a: 'a.mjs' } };
}

/** The node `a` runs `change`, and then both nodes print what they read. */
function changeInOneNode(changes: Change[], change: (code: string) => string): ProgramSetup {
  const source = `
    if (process.env.NODE === 'a') { ${change(changes.map(([code]) => code).join(';'))} }
    setTimeout(() => console.log([${changes.map(([, read]) => `String(${read})`)}].join('|')), 2);`;
  return { ...alone(source), nodes: { a: 'a.mjs', b: 'a.mjs' } };
}

const TIMER_NAMES = ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate'];

const never = (): string => '';
const atOnce = (code: string): string => code;
const later = (code: string): string => `setTimeout(() => { ${code} }, 1)`;
const ALL = [...SETTINGS, ...PATCHES];

const results = await simulatePrograms({
  before: changeInOneNode(ALL, never),
  whileLoading: changeInOneNode(ALL, atOnce),
  lateSettings: changeInOneNode(SETTINGS, later),
  latePatches: changeInOneNode(PATCHES, later),
  lateVariable: changeInOneNode(
    [["vm.runInThisContext('var declared = 1')", 'globalThis.declared', '1']],
    later,
  ),
  after: changeInOneNode(ALL, never),
  subscribers: {
    ...alone(`
      const { NODE } = process.env;
      const channel = diagnostics_channel.channel('c');
      const print = (sender) => console.log('from', sender);
      channel.subscribe(print);
      setTimeout(() => { channel.publish(NODE); channel.unsubscribe(print); }, 1);
      setTimeout(() => channel.publish(NODE), 2);`),
    nodes: { a: 'a.mjs', b: 'a.mjs' },
  },
  clocks: alone(`setTimeout(() => {
    const format = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    const event = new Event('e');
    console.log(event.timeStamp, format.format(), format.formatToParts()[0].value, format.format(0));
    setTimeout(() => console.log(event.timeStamp), 1000);
  }, 5000);`),
  assignments: alone(`
    Object.defineProperty(globalThis, 'setTimeout', { value: 1 });
    console.log(['setTimeout', 'navigator', 'crypto'].map((name) => Reflect.set(globalThis, name, 2)).join());`),
  descriptors: alone(`setTimeout(() => {
    for (const name of ${JSON.stringify(TIMER_NAMES)}) {
      const original = Object.getOwnPropertyDescriptor(globalThis, name);
      Object.defineProperty(globalThis, name, { ...original, value: typeof original.value });
      console.log(JSON.stringify(Reflect.getOwnPropertyDescriptor(globalThis, name)));
      console.log(JSON.stringify(Object.getOwnPropertyDescriptors(globalThis)[name]));
      delete globalThis[name];
      Object.defineProperty(globalThis, name, original);
    }
  }, 1);`),
  ordinary: alone(`setTimeout(async () => {
    for (const name of Object.getOwnPropertyNames(globalThis)) globalThis[name];
    for (const module of [${MODULES.split(' ')}]) ({ ...module });
    process.allowedNodeEnvironmentFlags.has('--trace-warnings');
    await new async_hooks.AsyncLocalStorage().run(1, async () => vm.runInThisContext('1'));
  }, 1);`),
  unsimulated: alone(Object.values(UNSIMULATED).join(';\n')),
});

function readValues(name: keyof typeof results, node: string): string[] {
  const prefix = `2 ${node}: `;
  const line = results[name].log.find((each) => each.startsWith(prefix));
  expect(line, results[name].log.join('\n')).toBeDefined();
  return line!.slice(prefix.length).split('|');
}

describe('a change of Node.js', () => {
  test('that is made while loading belongs to its process', () => {
    const defaults = readValues('before', 'a');
    expect(ALL.filter(([, , changed], i) => changed === defaults[i])).toEqual([]);
    expect(readValues('whileLoading', 'a')).toEqual(ALL.map(([, , changed]) => changed));
    expect(readValues('whileLoading', 'b')).toEqual(defaults);
    expect(results.whileLoading.warnings).toEqual([]);
  });

  test('so does a setting that is changed later', () => {
    expect(readValues('lateSettings', 'a')).toEqual(SETTINGS.map(([, , changed]) => changed));
    expect(readValues('lateSettings', 'b')).toEqual(readValues('before', 'a').slice(0, SETTINGS.length));
    expect(results.lateSettings.warnings).toEqual([]);
  });

  test('so does a global variable, which cannot be deleted', () => {
    expect(readValues('lateVariable', 'a')).toEqual(['1']);
    expect(readValues('lateVariable', 'b')).toEqual(['undefined']);
  });

  test('a later patch causes a warning', () => {
    expect(results.latePatches.warnings.map((text) => /^a program (.*), /.exec(text)?.[1]).sort()).toEqual([
      'adds Math.TAU',
      'adds Object.prototype.mine2',
      'adds http.mine',
      'adds os.queue',
      'adds process.mine',
      'adds process[Symbol(mine)]',
      'replaces globalThis.WebSocket',
      'replaces globalThis.fetch',
      'replaces globalThis.navigator',
    ]);
  });

  test('none reaches a later simulation', () => {
    expect(results.after).toEqual({ ...results.before, warnings: [], shouldReplaceChild: false });
  });
});

test('as in Node.js, a redefined setTimeout can be assigned, but navigator and crypto cannot', () => {
  expect(results.assignments.log[0]).toBe('0 a: true,false,false');
});

test('timer functions have the descriptors of Node.js, through which they can be wrapped and restored', () => {
  const expected = TIMER_NAMES.flatMap((name) => {
    const descriptor = { ...Object.getOwnPropertyDescriptor(globalThis, name), value: 'function' };
    const line = `1 a: ${JSON.stringify(descriptor)}`;
    return [line, line];
  });
  expect(results.descriptors).toMatchObject({ log: [...expected, '1 a exits with 0'], warnings: [] });
});

test('a subscriber of diagnostics_channel hears only its own process, until it unsubscribes', () => {
  expect(results.subscribers.log).toEqual([
    '1 a: from a',
    '1 b: from b',
    '2 a exits with 0',
    '2 b exits with 0',
  ]);
});

test('Event.timeStamp and Intl.DateTimeFormat read the virtual clocks', () => {
  expect(results.clocks).toMatchObject({
    log: ['5000 a: 5000 2030 2030 1970', '6000 a: 5000', '6000 a exits with 0'],
    warnings: [],
  });
});

test('what Node.js changes for itself causes no warning', () => {
  expect(results.ordinary).toMatchObject({ warnings: [], crashes: [], shouldReplaceChild: false });
});

test('a function that differs from a live run causes a warning with its line, and the child is replaced', () => {
  expect(results.unsimulated.warnings.map((text) => text.split(', which')[0])).toEqual(
    Object.keys(UNSIMULATED).map((name, i) => `a uses ${name} (a.mjs:${i + 2})`),
  );
  expect(results.unsimulated.shouldReplaceChild).toBe(true);
});
