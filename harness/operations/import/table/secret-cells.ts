/** Redacts the cells of columns such as `password` or `token` when a message quotes a table row. */
import { SECRET_NAME_PATTERN } from '../../../base/secrets/find.ts';
import type { NumberedLogLine } from '../lines.ts';

export type RowFormatter = (cells: readonly string[]) => string;

/** A table row that is joined into text only if a message quotes it. */
export class QuotableRow implements NumberedLogLine {
  readonly line: number;
  readonly #cells: readonly string[];
  readonly #format: RowFormatter;

  constructor(line: number, cells: readonly string[], format: RowFormatter) {
    this.line = line;
    this.#cells = cells;
    this.#format = format;
  }

  get text(): string {
    return this.#format(this.#cells);
  }
}

/** Returns a function that joins the cells of a row into one line, with secret cells masked. */
export function createRedactingRowFormatter(header: readonly string[], separator: string): RowFormatter {
  const secretColumns = header.flatMap((name, column) => (SECRET_NAME_PATTERN.test(name) ? [column] : []));
  if (secretColumns.length === 0) return (cells) => cells.join(separator);
  return (cells) => {
    // In a malformed row, missing cells can shift a secret to the left, and extra cells to the right.
    const left = Math.max(0, header.length - cells.length);
    const right = Math.max(0, cells.length - header.length);
    const isSecret = (column: number): boolean =>
      secretColumns.some((secret) => column >= secret - left && column <= secret + right);
    return cells.map((cell, column) => (cell !== '' && isSecret(column) ? '•••' : cell)).join(separator);
  };
}
