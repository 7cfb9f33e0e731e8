import { expect, test } from 'vitest';
import { detectors } from '../../../../detectors/index.ts';
import { smokeTestDetector } from '../../../candidates/loading/create.ts';
import { formatDetectorParamValues } from '../../../candidates/loading/param-values.ts';
import { type DetectorParams, ParamRanges } from './ranges.ts';

const INTERVAL_MS = 1000;

test.each(Object.entries(detectors))('%s accepts every margin between its ends', (detector, definition) => {
  const params = definition.params.parse({}) as DetectorParams;
  const ranges = new ParamRanges(definition, { detector, params, pinned: [] }, INTERVAL_MS);
  const curve = ranges.curveOf(ranges.start);
  expect(curve.length).toBeGreaterThan(0);
  for (let index = 0; index < curve.length; index++) {
    definition.params.parse(formatDetectorParamValues(definition, curve.at(index)));
    smokeTestDetector(definition, curve.at(index), INTERVAL_MS);
  }
});
