/**
 * Shrinks zod for the site. Each string schema has a method for every format, such as `email()` and `ipv6()`,
 * so a bundler keeps the validators of all formats. No schema that pages use has a format.
 */
import type { Plugin } from 'rolldown';

/** Matches the constructor of `ZodString`, and then the object that holds its methods. */
const STRING_FORMAT_METHODS = /^(export const ZodString = .*?^\}), \{$.*?^\}\);$/ms;

export const stripZodPlugin: Plugin = {
  name: 'with-small-zod',
  transform: {
    filter: { id: /zod[\\/]v4[\\/]classic[\\/]schemas\.js$/ },
    handler: (code) => code.replace(STRING_FORMAT_METHODS, '$1);'),
  },
};
