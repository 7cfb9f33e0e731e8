/** Describes a library release of docs/libraries.md, and the causes of its failures. */
import type { ReleaseProject } from './run-releases.ts';

interface ExplainedFailure {
  /** The names of the scenarios and rules that fail for this reason. */
  readonly checks: readonly string[];
  readonly explanation: string;
}

/**
 * A failure is `design` if the library or its protocol documents it, or has an option for it. Any other failure
 * is `unconfirmed`, until a script shows it on real sockets and without flatline.
 */
export type FailureCause =
  | (ExplainedFailure & { readonly kind: 'design' | 'unconfirmed' })
  | (ExplainedFailure & {
      readonly kind: 'bug';
      /** A file in `harness/dev/testdata/libraries/` that prints "BUG: …" and exits 1 if the bug shows. */
      readonly script: `bugs/${string}.js`;
    });

export interface CurrentRelease extends ReleaseProject {
  /** The package whose heartbeat is tested. */
  readonly library: string;
  /** Follows the version in the table, if the result is not that of the library's own heartbeat as it comes. */
  readonly qualifier?: string;
  /** How the library is set up, where that affects the result. */
  readonly setup: string;
  /** A cause is printed only if one of its checks fails. */
  readonly causes: readonly FailureCause[];
}

export const SLOW_LINK_SCENARIOS: readonly string[] = ['slow-upload', 'slow-download'];
