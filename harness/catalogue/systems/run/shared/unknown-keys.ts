/** Finds the keys in a definition's `run` and in its processes that flatline ignores. */
import { didYouMean } from '../../../../base/util/suggest.ts';
import type { NodeProcessSpec, RealSystemDefinition } from './define.ts';

const RUN_KEYS: Readonly<Record<keyof RealSystemDefinition, true>> = {
  install: true,
  members: true,
  fixed: true,
  start: true,
  form: true,
  settle: true,
  log: true,
  idOf: true,
  judges: true,
  announcesShutdown: true,
  slower: true,
  leads: true,
  stepsDown: true,
  store: true,
  controls: true,
  renews: true,
  blind: true,
  client: true,
};
const PROCESS_KEYS: Readonly<Record<keyof NodeProcessSpec, true>> = {
  command: true,
  files: true,
  environment: true,
  ready: true,
  exitsOnSuspicion: true,
};

/** Returns a message for each key. They are no errors, because a definition may keep its own data there. */
export function describeUnknownKeys(
  run: RealSystemDefinition,
  processes: readonly NodeProcessSpec[],
): string[] {
  const messages = [
    ...describeKeysOf(run, 'run', RUN_KEYS),
    ...processes.flatMap((process) => describeKeysOf(process, 'a process of run.start()', PROCESS_KEYS)),
  ];
  return [...new Set(messages)];
}

function describeKeysOf(value: object, place: string, known: object): string[] {
  return Object.keys(value)
    .filter((key) => !Object.hasOwn(known, key))
    .map((key) => `the unknown key "${key}" in ${place} is ignored${didYouMean(key, Object.keys(known))}`);
}
