/** What `simulatePrograms` and its child process exchange. */
import type { Ms } from '../../base/model/cluster.ts';
import type { ErrorDetails } from '../../base/util/errors.ts';

export interface ProgramAction {
  readonly at: Ms;
  readonly node: string;
  readonly action:
    | 'block'
    | 'unblock'
    | 'suspend'
    | 'resume'
    | 'kill'
    | 'terminate'
    | 'start'
    | 'step'
    | 'input'
    | 'break';
  /** The step of the wall clock. */
  readonly by?: Ms;
}

export interface ProgramSetup {
  /** The text of each file, by its relative path. */
  readonly files: Readonly<Record<string, string>>;
  /** The file and arguments of each host, separated by spaces. The variable `NODE` holds the host's name. */
  readonly nodes: Readonly<Record<string, string>>;
  /**
   * The action `input` emits the event `input` on the program's `process`, as a socket would deliver data.
   * The action `break` makes the simulator throw during a turn.
   */
  readonly actions?: readonly ProgramAction[];
  /** Loads the files as the definition of a system is loaded, rather than as `node FILE` does. */
  readonly isDefinition?: boolean;
  /** An hour by default. */
  readonly until?: Ms;
  readonly seed?: number;
}

export interface ProgramSetupResult {
  /** Lines such as `5000 a: text` for stdout, `5000 a! text` for stderr, and `5000 a exits with 0`. */
  readonly log: string[];
  readonly warnings: string[];
  /** The stacks of the uncaught errors that ended programs. */
  readonly crashes: string[];
  /** Why the scheduler rejected. */
  readonly error?: ErrorDetails;
  readonly shouldReplaceChild: boolean;
}
