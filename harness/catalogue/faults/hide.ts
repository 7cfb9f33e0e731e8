import { WAKE_UP_PERIOD_MS } from '../../base/effects.ts';
import { duration } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'hide',
  description: 'hides the tab of a page, so that its timers are throttled as in Chromium',
  target: 'node',
  params: {
    wakeUp: duration
      .optional()
      .describe(
        'Time from hiding to one of the wake-ups, which come once a minute (default: drawn from the seed).',
      ),
  },
  effects: ({ wakeUp }, context) =>
    applyThroughoutFault(context, {
      kind: 'page',
      node: context.node,
      condition: 'hidden',
      wakeUp: wakeUp ?? context.random.below(WAKE_UP_PERIOD_MS),
    }),
});
