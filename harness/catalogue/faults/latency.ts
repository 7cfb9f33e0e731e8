import * as z from 'zod';
import type { LinkImpairment } from '../../base/model/fault.ts';
import { distributionTextSchema } from '../../base/stats/distributions.ts';
import { delayParam as anyDelay, applyThroughoutFault, defineFault, positiveDelayParam } from './define.ts';

export default defineFault({
  name: 'latency',
  description: 'delays heartbeats, as on a long route or a congested path',
  target: 'link',
  params: {
    delay: positiveDelayParam
      .optional()
      .describe('Delay added to every heartbeat, in whole milliseconds. Required unless `law` is set.'),
    maxDelay: positiveDelayParam
      .optional()
      .describe(
        'Upper limit of a `delay` that depends on the settings, such as `0.125 timeout` (default: none).',
      ),
    jitter: anyDelay
      .prefault('0ms')
      .describe(
        'The delay varies uniformly by up to this much in either direction. Must not exceed `delay`.',
      ),
    law: distributionTextSchema
      .optional()
      .describe(
        'Delay distribution to use instead of `delay`, such as `lognormal:median=80ms,sigma=0.4`. `trace:mine.fltrace` uses the delays of a trace. Inside `{ … }`, YAML needs quotes around it.',
      ),
    whileUp: z
      .boolean()
      .optional()
      .describe(
        'With a connection system: delay only while the client has a connection up, and so spare its handshakes and its opening exchange: a tenth of the interval, and at most 500 ms. The TCP handshake of a further connection is spared too (default: false).',
      ),
  },
  problem({ delay, maxDelay = Infinity, jitter, law }) {
    if (law !== undefined) {
      if (maxDelay < Infinity)
        return { param: 'maxDelay', message: 'cannot be combined with law; remove one of them' };
      const other = delay !== undefined ? 'delay' : jitter > 0 ? 'jitter' : undefined;
      return other && { param: other, message: 'cannot be combined with law; remove one of them' };
    }
    if (delay === undefined) return { param: 'delay', message: 'missing; set delay or law' };
    if (jitter <= Math.min(delay, maxDelay)) return undefined;
    return {
      param: 'jitter',
      message: 'must not exceed delay: a heartbeat cannot arrive before it was sent',
    };
  },
  effects({ delay, maxDelay = Infinity, jitter, law, whileUp }, context) {
    const delays: LinkImpairment =
      law === undefined
        ? { delay: Math.min(delay!, maxDelay), jitter }
        : { draws: [{ adds: 'delay', share: 1, law }] };
    const impairment: LinkImpairment = whileUp ? { ...delays, whileUp } : delays;
    return applyThroughoutFault(context, { kind: 'impairment', links: context.links, impairment });
  },
});
