/** The text of a finding, in a form that every report format can use. */

import type { Finding, Result } from '../../harness/base/result.ts';
import type { FailedCheck } from '../failed-check.ts';

export interface Statement {
  /** The finding in one sentence. */
  readonly text: string;
  /** The figures behind it. */
  readonly more?: string;
  /** What to run next, which `more` ends with. */
  readonly command?: string;
  readonly kind: Finding['kind'];
  /** The group or scenario that `text` names, if there are several. */
  readonly about?: string | undefined;
  /** Of a check that did not pass: `text` and `more` in parts, for formats that align them. */
  readonly check?: FailedCheck;
}

export type Said = Pick<Result, 'findings' | 'scenarios' | 'tookMs' | 'simulationSpeed' | 'shard'>;
