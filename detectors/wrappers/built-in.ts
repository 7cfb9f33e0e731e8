import { type DetectorDefinition, withWrapperParams } from '../../harness/base/detector.ts';
import { memoize } from '../../harness/base/stats/memoize.ts';
import { detectors } from '../index.ts';
import { detectorWrappers } from './index.ts';

/**
 * Returns a built-in detector with the parameters of all wrappers. Extending a schema is slow, and each task of
 * a simulation and each setting of a system's model asks again.
 */
export const getWrappedDetector: (name: string) => DetectorDefinition = memoize((name) =>
  withWrapperParams(detectors[name]!, detectorWrappers),
);
