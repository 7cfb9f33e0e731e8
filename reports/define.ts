import type { Result } from '../harness/base/result.ts';
import type { Report } from './model.ts';

/** Renders a report as text. A reporter does not print or write files itself. */
export interface Reporter<R = unknown> {
  /** One line for `flatline list reporters` and the help. */
  readonly description?: string;
  /**
   * Returns text by file name. flatline writes the files to the run's directory. Two names are special:
   * `stdout` is printed, and `summary` is appended to the CI job summary.
   */
  render(report: Report<R>, options: RenderOptions): Files | Promise<Files>;
}

type Files = Readonly<Record<string, string>>;

/** The options that flatline passes to a reporter. */
export interface RenderOptions {
  /** Whether to use terminal colours. */
  readonly color: boolean;
  /** Show the detail sections (default: only in formats that can collapse them). */
  readonly verbose?: boolean;
  /** Leave out timelines and source excerpts (default: false). */
  readonly quiet?: boolean;
  /** Whether the output goes to a terminal, and not to a pipe or a CI log (default: false). */
  readonly interactive?: boolean;
  /** The maximum line length in characters, or Infinity. */
  readonly width: number;
  /**
   * Converts a path in the result to a path relative to the repository, for CI annotations (default: paths
   * are unchanged).
   */
  readonly pathOf?: (file: string) => string;
  /** The number of bytes left in the CI job summary (default: the CI server's limit). */
  readonly summaryRoom?: number;
}

/**
 * Defines a reporter. Make the result the default export of its file.
 * @typeParam R the type of result that the reporter reads (default: the result of a run)
 *
 * @example
 * export default defineReporter({
 *   render: ({ title }) => ({ 'slack.json': JSON.stringify({ text: title }) }),
 * });
 */
export function defineReporter<R = Result>(reporter: Reporter<R>): Reporter<R> {
  return reporter;
}
