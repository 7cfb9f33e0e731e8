/** Generates docs/reference/errors.md. */
import { errorCodes } from '../../base/util/errors.ts';
import { inlineCode, renderMarkdownTable, renderReferencePage } from './markdown.ts';

export function renderErrorCodesPage(): string {
  return renderReferencePage('Error codes', [
    'Every error code, with its exit code and meaning.',
    'An error message ends with its code in brackets. Codes are stable, so scripts can rely on them.',
    renderMarkdownTable(
      ['code', 'exit code', 'meaning'],
      Object.entries(errorCodes).map(([name, { exit, meaning }]) => [
        inlineCode(name),
        String(exit),
        meaning,
      ]),
    ),
  ]);
}
