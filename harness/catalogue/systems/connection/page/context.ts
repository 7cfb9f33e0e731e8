import type { GlobalWindow } from 'happy-dom';
import type { PageActivity } from './activity.ts';
import type { GlobalScope } from './scope.ts';
import type { PageState } from './state.ts';

export interface PageServer {
  readonly host: string;
  readonly port: number;
}

/** What the parts of one page share. */
export interface PageContext {
  readonly window: GlobalWindow;
  readonly state: PageState;
  readonly activity: PageActivity;
  /** The scope of the page, or of a Worker in that Worker's copy of the context. */
  readonly scope: GlobalScope;
  /** Where every WebSocket leads. Undefined while the file's exports are only read. */
  readonly server: PageServer | undefined;
  /** The hosts, with their ports, in the URLs of the page's WebSockets so far. */
  readonly socketHosts: Set<string>;
  /** The hosts, with their ports, for which the user's server has had an answer. */
  readonly servedHosts: Set<string>;
}
