/** Generates docs/reference/errors.md. */
import { errorCodes } from '../../base/util/errors.ts';
import { code, page, table } from './markdown.ts';

export function errorsPage(): string {
  return page('Error codes', [
    'Every error code, with its exit code and meaning.',
    'An error message ends with its code in brackets. Codes are stable, so scripts can rely on them.',
    table(
      ['code', 'exit code', 'meaning'],
      Object.entries(errorCodes).map(([name, { exit, meaning }]) => [code(name), String(exit), meaning]),
    ),
  ]);
}
