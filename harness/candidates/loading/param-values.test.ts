import { describe, expect, test } from 'vitest';
import * as z from 'zod';
import { detectors } from '../../../detectors/index.ts';
import { getWrappedDetector } from '../../../detectors/wrappers/built-in.ts';
import { defineDetector } from '../../base/detector.ts';
import { Rng } from '../../base/stats/random.ts';
import { toInputJsonSchema } from '../../base/util/json-schema.ts';
import { toScenarioParamSyntax } from '../../base/util/params.ts';
import { formatWrittenParams, toWrittenParams } from './label.ts';
import { formatDetectorParamValues } from './param-values.ts';
import { parseDetectorFlag } from './parse.ts';

const DRAWS = 12;

/** Draws what a user could write for a parameter, from its schema alone. */
function drawInput({ enum: choices, examples, unit, type, minimum = 0, maximum = 1000 }, rng: Rng) {
  const pick = (values) => values[Math.floor(rng.float() * values.length)];
  const drawDuration = () => `${1 + Math.floor(1e4 * rng.float() ** 4) / 8}${pick(['ms', 's', 'm'])}`;
  const number = Math.max(minimum, 0) + (Math.min(maximum, 1000) - Math.max(minimum, 0)) * rng.float() ** 4;
  if (choices) return pick(choices);
  if (unit === 'ms') return drawDuration();
  if (unit === '%') return `${Math.ceil(800 * rng.float()) / 8}%`;
  if (examples) return pick(examples).replace(/\d+s$/, () => `${5 + Math.floor(1e4 * rng.float()) / 8}s`);
  if (type === 'boolean') return pick([true, false]);
  return type === 'integer' ? Math.ceil(number) : number;
}

/** `1.013s` parses to 1012.9999999999999 ms. */
function dropFloatErrors(params) {
  return JSON.parse(JSON.stringify(params), (_, value) =>
    typeof value === 'number' ? Number(value.toPrecision(14)) : value,
  );
}

describe.each(Object.keys(detectors))('%s, with every wrapper', (name) => {
  const definition = getWrappedDetector(name);
  const { shape } = definition.params;
  const { properties } = toInputJsonSchema(definition.params);
  // A JSON Schema omits the examples of a text that is parsed.
  const describeParam = (param) => ({ ...shape[param].unwrap().meta(), ...properties[param] });
  const parseEach = (inputs) =>
    Object.fromEntries(Object.entries(inputs).map(([param, input]) => [param, shape[param].parse(input)]));

  test.each([
    ['as a flag', formatDetectorParamValues],
    ['as a scenario', ({ params: schema }, params) => toScenarioParamSyntax(schema, params)],
  ])('keeps each parameter when it is printed %s and parsed', (_, format) => {
    for (let seed = 0; seed < DRAWS; seed++) {
      const rng = new Rng(seed, name);
      const params = parseEach(
        Object.fromEntries(Object.keys(shape).map((param) => [param, drawInput(describeParam(param), rng)])),
      );
      const printed = formatWrittenParams(toWrittenParams(format(definition, params))).join(',');
      const parsed = parseEach(parseDetectorFlag(`${name}:${printed}`).with);
      expect(dropFloatErrors(parsed), printed).toEqual(dropFloatErrors(params));
    }
  });
});

test('a user’s list is kept, and a value that has no text is left out', () => {
  const definition = defineDetector({
    params: {
      weights: z.array(z.number()).default([1, 2]),
      zones: z.string().transform((text) => text.split('+')),
    },
    create: () => ({ heartbeat: (at) => at }),
  });
  const params = definition.params.parse({ zones: 'eu+us' });
  expect(formatDetectorParamValues(definition, params)).toEqual({ weights: [1, 2] });
});
