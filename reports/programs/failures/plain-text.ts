/** Formats a failure as the terminal shows it, for formats that hold only text. */
import type { Failure } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import { renderPlainText } from '../../terminal.ts';
import { buildFailureBlock } from '../sections/failures.ts';

export function formatFailureText(result: Result, failure: Failure): string {
  return renderPlainText(buildFailureBlock(result, failure));
}
