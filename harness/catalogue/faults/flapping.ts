import { positiveDuration } from '../../base/util/unit-schemas.ts';
import { defineFault, type TimedEffect } from './define.ts';
import { partitionKindParam } from './partition.ts';

export default defineFault({
  name: 'flapping',
  description: 'takes a link down and up repeatedly, as with a loose cable or repeated link renegotiation',
  target: 'link',
  together: true,
  params: {
    kind: partitionKindParam.default('drop'),
    down: positiveDuration.describe('How long the link is down in each cycle.'),
    up: positiveDuration.describe('How long the link is up in each cycle.'),
  },
  effects({ kind, down, up }, { links, for: length }) {
    const effect = { kind: 'impairment' as const, links, impairment: { cut: kind } };
    const effects: TimedEffect[] = [];
    for (let from = 0; from < length; from += down + up) {
      effects.push({ from, until: from + down, effect });
    }
    return effects;
  },
});
