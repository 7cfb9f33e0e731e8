/**
 * A recommended configuration must still hold if every silence had lasted longer by this factor. `tune` and
 * `explain` share the value so that their recommendations agree.
 */
export const SILENCE_MARGIN = 1.1;
