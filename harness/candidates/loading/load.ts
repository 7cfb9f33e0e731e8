/** Loads a detector, which can be built in, a TypeScript or JavaScript file, or an external program. */

import { basename, extname } from 'node:path';
import { getWrappedDetector } from '../../../detectors/wrappers/built-in.ts';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import {
  DEFAULT_CHECK_INTERVAL_MS,
  type DetectorDefinition,
  defineDetector,
  withWrapperParams,
} from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import { loadUserCode } from '../../base/side-effects/contain.ts';
import { memoize, memoizeWeak } from '../../base/stats/memoize.ts';
import { readFileStamp } from '../../base/util/loading/bundle-cache.ts';
import { importSeparateInstance } from '../../base/util/modules.ts';
import { importDetectorFile } from '../clock/import-detector.ts';
import { supplyTrialClock } from '../clock/supply.ts';
import { startDetectorProgram } from '../external/detector-program.ts';
import type * as replays from '../replay/replay.ts';
import type { Replay } from '../replay/replay.ts';
import { isExternalProgram, isObjectDetector, OBJECT_DETECTOR_PREFIX } from './kinds.ts';

/** Loads a candidate's detector definition, extended with the parameters of all wrappers. */
export async function loadDetector({
  detector,
  file,
  pattern,
}: Pick<Candidate, 'detector' | 'file' | 'pattern'>): Promise<DetectorDefinition> {
  if (pattern?.kind === 'observer') {
    const definition = await loadDetector({ detector, file: file! });
    return pattern.isReplayable ? definition : withoutBehaviour(definition);
  }
  if (pattern?.counts) return createPlaceholderDetector(detector);
  if (file === undefined) return getWrappedDetector(detector);
  if (isObjectDetector(file))
    return loadUserCode(undefined, () => prepareOnce(getObjectDetector(file), '', false));
  if (isExternalProgram(file)) return getOrStartProgram(file)(readFileStamp(file));
  return loadUserCode(file, () => loadDetectorFile(file));
}

async function loadDetectorFile(file: string): Promise<DetectorDefinition> {
  const { exported, namesClock } = await importDetectorFile(file);
  const definition = exported as DetectorDefinition;
  if (!isDetectorDefinition(definition)) return definition;
  return prepareOnce(definition, basename(file, extname(file)), namesClock);
}

/** The results of `prepare`, by definition and then by default name. Several files can export one definition. */
const getPreparedByName = memoizeWeak(
  (_: DetectorDefinition) => new Map<string, Promise<DetectorDefinition>>(),
);

/** Each load returns the same object, so that the results of probing the detector can be cached. */
function prepareOnce(
  definition: DetectorDefinition,
  name: string,
  namesClock: boolean,
): Promise<DetectorDefinition> {
  const byName = getPreparedByName(definition);
  return byName.getOrInsertComputed(name, () => prepare(definition, name, namesClock));
}

/** Extends a user's definition with the trial's clock, a default name and the wrappers' parameters. */
async function prepare(
  definition: DetectorDefinition,
  name: string,
  namesClock: boolean,
): Promise<DetectorDefinition> {
  const named = withDefaultName(supplyTrialClock(definition, namesClock), name);
  const prepared = withWrapperParams(named, detectorWrappers);
  const params = prepared.monitor && prepared.params.safeParse({}).data;
  if (params) {
    // A thread that tunes the detector must know too whether its deferred work is harmless.
    const { findReplayability } = await import('../observers/candidate.ts');
    await findReplayability({ definition: prepared, params, interval: DEFAULT_CHECK_INTERVAL_MS });
  }
  return prepared;
}

/**
 * Imports a separate copy of the `Replay` class for one detector. V8 optimizes a loop for the classes that it
 * has seen, so a loop that all detectors shared would be slower.
 */
export async function importReplayClassCopy(detector: string): Promise<typeof Replay> {
  return (await importSeparateInstance<typeof replays>('../replay/replay', import.meta.url, detector)).Replay;
}

/** Returns a placeholder detector that never suspects, for protocols that detect failures themselves. */
function createPlaceholderDetector(name: string): DetectorDefinition {
  const create = () => ({ heartbeat: () => Number.POSITIVE_INFINITY });
  return defineDetector({ name, title: name, params: {}, create });
}

/** The opinions of an observer come from its trials, so no probe may replay it. */
const withoutBehaviour = memoizeWeak(
  ({ name, title, cite, rule, params }: DetectorDefinition): DetectorDefinition => ({
    ...createPlaceholderDetector(name),
    title,
    cite,
    rule,
    params,
  }),
);

/** Gives a definition the name of its file, unless it already has a name. */
function withDefaultName(definition: DetectorDefinition, name: string): DetectorDefinition {
  return definition.name ? definition : { ...definition, name, title: definition.title || name };
}

/** The detectors that were passed to the API as objects. Other threads and processes cannot access them. */
const objectDetectors: DetectorDefinition[] = [];

/** Registers a detector object in this thread, and returns the address to use as its candidates' `file`. */
export function registerObjectDetector(definition: DetectorDefinition): string {
  if (!objectDetectors.includes(definition)) objectDetectors.push(definition);
  return `${OBJECT_DETECTOR_PREFIX}${objectDetectors.indexOf(definition)}`;
}

export function getObjectDetector(address: string): DetectorDefinition {
  return objectDetectors[Number(address.slice(OBJECT_DETECTOR_PREFIX.length))] ?? lostObjectDetector;
}

/**
 * Stands in for a detector object that was lost when its run was killed, so that the other detectors can
 * still be scored.
 */
const lostObjectDetector = defineDetector({
  name: 'missing',
  params: {},
  create: () => {
    throw new Error(
      'the detector was passed as an object, so it was lost when its process exited; pass the path of its file instead',
    );
  },
});

/** Returns whether a module's default export was created by `defineDetector()`. */
export function isDetectorDefinition(
  value: Partial<DetectorDefinition> | undefined,
): value is DetectorDefinition {
  return typeof value?.create === 'function' && typeof value.params?.safeParse === 'function';
}

/** Returns the definition of a detector program. Each version of it is started once, for all candidates. */
const getOrStartProgram = memoize((file: string) =>
  memoize((_stamp: string) => withWrapperParams(startDetectorProgram(file), detectorWrappers)),
);
