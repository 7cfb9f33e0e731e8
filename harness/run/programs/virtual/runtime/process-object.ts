/** Gives each program its own view of `process`: listeners, environment, arguments and identity. */

import { readFileSync } from 'node:fs';
import { addProgramSecrets, selectSecretValues } from '../../../../base/secrets/program-secrets.ts';
import { noteRejection } from '../../bare-rejections.ts';
import { addContextSwitch, defineLocalProperty, getCurrentProcess, ProcessLocal } from './current.ts';
import { handleIdleLoop } from './event-loop.ts';
import { handleUncaughtError } from './exit.ts';
import { type AnyFunction, realProcess } from './internals.ts';
import { applyTimeZone } from './time-zone.ts';

const LISTENER_METHODS = [
  'on',
  'once',
  'off',
  'addListener',
  'prependListener',
  'prependOnceListener',
  'removeListener',
  'removeAllListeners',
  'listeners',
  'rawListeners',
  'listenerCount',
  'eventNames',
  'setMaxListeners',
  'getMaxListeners',
] as const;

/** The range of process IDs on Linux, without the lowest, which the system takes. */
const MIN_PID = 1000;
const MAX_PID = 4_194_304;

/** Programs are refused `process.chdir`, so the original is kept. */
const changeRealDirectory = process.chdir;

function installListeners(): void {
  for (const method of LISTENER_METHODS) {
    const original = process[method] as AnyFunction;
    Reflect.set(process, method, (...args: unknown[]) => {
      const emitter = getCurrentProcess()?.events ?? process;
      const result = original.apply(emitter, args);
      return result === emitter ? process : result;
    });
  }

  const emitReally = process.emit as AnyFunction;
  Reflect.set(process, 'emit', (name: string, ...args: unknown[]) => {
    if (name === 'beforeExit' && handleIdleLoop()) return true;
    const owner = getCurrentProcess();
    if (!owner) return emitReally.call(process, name, ...args);
    if (name === 'unhandledRejection') noteRejection(args[0]);
    if (name === 'uncaughtException') handleUncaughtError(owner, args[0], args[1]);
    else if (name !== 'uncaughtExceptionMonitor' && !owner.hasEnded) return owner.events.emit(name, ...args);
    return true;
  });
}

/** `import { env } from 'node:process'` is one binding for all processes, so there is only one object. */
function installEnvironment(): void {
  // Every read of the real object is a call into C++, and the harness only reads.
  const realEnvironment = { ...process.env };
  const select = (): NodeJS.ProcessEnv => getCurrentProcess()?.env ?? realEnvironment;
  const followTimeZone = (isChanged: boolean): boolean => {
    const owner = getCurrentProcess();
    if (owner) applyTimeZone(owner.env['TZ']);
    return isChanged;
  };
  const environment = new Proxy<NodeJS.ProcessEnv>(
    {},
    {
      get: (_, key) => Reflect.get(select(), key),
      set: (_, key, value) => {
        addProgramSecrets(selectSecretValues({ [key]: value }));
        return followTimeZone(Reflect.set(select(), key, String(value)));
      },
      has: (_, key) => Reflect.has(select(), key),
      ownKeys: () => Reflect.ownKeys(select()),
      deleteProperty: (_, key) => followTimeZone(Reflect.deleteProperty(select(), key)),
      defineProperty: (_, key, descriptor) =>
        followTimeZone(Reflect.defineProperty(select(), key, descriptor)),
      getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(select(), key),
    },
  );
  process.env = environment;
  defineLocalProperty(process, 'env', () => environment);
}

/** The original writes to the real environment, which no program sees. Variables that are set keep their values. */
function installEnvFiles(): void {
  process.loadEnvFile = (path) => {
    const { parseEnv } = process.getBuiltinModule('node:util');
    for (const [name, value] of Object.entries(parseEnv(readFileSync(path ?? '.env', 'utf8'))))
      process.env[name] ??= value;
  };
}

/** As with `env`, there is only one array. Its elements change with the process. */
function installArguments(): void {
  const { argv, execPath } = process;
  const saved = new ProcessLocal((owner) => [execPath, ...owner.argv]);
  const differsFrom = (words: readonly string[]): boolean =>
    words.length !== argv.length || words.some((word, i) => word !== argv[i]);
  // The harness reads no arguments in this process, so those of the latest program can stay.
  addContextSwitch({
    enter(owner) {
      if (differsFrom(saved.get(owner))) argv.splice(0, argv.length, ...saved.get(owner));
    },
    leave(owner) {
      if (differsFrom(saved.get(owner))) saved.set(owner, [...argv]);
    },
  });
  defineLocalProperty(process, 'argv', () => argv);
}

/** The real process follows the directory of the current one, so that relative paths work in every API. */
function installWorkingDirectory(): void {
  let harnessDirectory = '';
  addContextSwitch({
    enter({ cwd }) {
      if (cwd === undefined) return;
      harnessDirectory = process.cwd();
      changeRealDirectory(cwd);
    },
    leave({ cwd }) {
      if (cwd !== undefined) changeRealDirectory(harnessDirectory);
    },
  });
}

export function installProcessObject(): void {
  installListeners();
  installEnvironment();
  installEnvFiles();
  installArguments();
  installWorkingDirectory();
  defineLocalProperty(process, 'pid', ({ rng }) => MIN_PID + rng.fork('pid').below(MAX_PID - MIN_PID));
  defineLocalProperty(process, 'ppid', () => 1);
  defineLocalProperty(process, 'title', () => 'node');
  defineLocalProperty(process, 'execArgv', () => []);
  defineLocalProperty(realProcess, 'send', () => undefined);
}
