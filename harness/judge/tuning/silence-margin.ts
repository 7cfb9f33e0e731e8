/**
 * The safety margin of recommendations: a configuration must still hold if every long gap had lasted longer
 * by this factor. The value is a judgement call: a wider margin recommends slower configurations. `tune` and
 * `explain` share the value so that their recommendations agree.
 */
export const SILENCE_MARGIN = 1.1;
