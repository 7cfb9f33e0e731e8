/**
 * How a real product is started, and how its own clients write. Files in systems/ say what to do; the lab in cluster/real/ starts the processes and
 * opens the connections.
 */
import type { Ms } from '../../../../base/model.ts';
import type { SystemLog } from '../../logs/events.ts';

/** One node of a real system. */
export interface Member {
  /** The node's number, starting at 1. */
  readonly number: number;
  /** The node's host name, such as `n1`. Every node can resolve this name. */
  readonly name: string;
  /** The node's IP address. */
  readonly address: string;
  /** The working directory of the node's processes. */
  readonly folder: string;
}

export interface MemberProcess {
  /** The name of the program, which is found or installed, and its arguments. */
  readonly command: readonly string[];
  /**
   * By name, in the folder of the member. Written before the first start only, because products change their files. The settings under test are
   * written into the one that is called as the settings file of the system.
   */
  readonly files?: Readonly<Record<string, string>>;
  readonly environment?: Readonly<Record<string, string>>;
  /** A line of its output. */
  readonly ready: RegExp;
}

/** Where the program comes from if this machine does not have it. */
export interface ProgramSource {
  /** The command that has to be there. */
  readonly program: string;
  /** The version that flatline installs. It uses others that are there, and reports say which. */
  readonly version: string;
  /** The command that prints its version (default: the program with `--version`). */
  readonly asked?: readonly string[];
  /** Earlier versions behave or write differently, so that results would be wrong. */
  readonly oldest?: string;
  /**
   * One of these: a package of conda-forge, a package of Go, packages of PyPI, or packages of Maven, as `group:name:version`. Those of Maven
   * become a program that is Java.
   */
  readonly conda?: string;
  readonly go?: string;
  readonly pypi?: readonly string[];
  readonly maven?: readonly string[];
  /** Size of the download, in MB. */
  readonly megabytes: number;
  /** A folder that has it although it is not on the PATH, such as `/usr/lib/postgresql/<version>/bin`. The newest version counts. */
  readonly beside?: string;
  /** The package of Debian and Ubuntu, for people who install it themselves. */
  readonly debian?: string;
}

export interface RealSystem<Setting extends string = string> {
  /** The main program comes first. What `start` calls and nobody lists has to be on the PATH. */
  readonly install?: ProgramSource | readonly ProgramSource[];
  readonly members: number;
  /** Why only the defaults can run. */
  readonly fixed?: string;
  /** All processes of a member, in the order in which they start. Also called when it starts again. */
  start(
    me: Member,
    all: readonly Member[],
    values: Readonly<Record<Setting, number>>,
  ): readonly MemberProcess[];
  /** Once, when all members are ready: makes a cluster of them, if they do not do so themselves. */
  form?(all: readonly Member[], values: Readonly<Record<Setting, number>>, ask: Ask): Promise<void>;
  /** From then on, until the members know one another (default: 5 s). */
  readonly settle?: Ms;
  /** What members write of one another, if the `log` of the system says something else. */
  readonly log?: SystemLog;
  /** The id of the member that writes this line, if logs name members by ids. */
  idOf?(line: string): string | undefined;
  /**
   * Who watches whom; only those pairs are scored. All members watch their `leader`; `one` member watches all others; `both`; or `all`
   * watch each other. (default: `all`, except for clients of the only member that accepts connections)
   */
  readonly judges?: 'all' | 'leader' | 'one' | 'both';
  /** A member that gets SIGTERM tells the others that it leaves. If they do not suspect it, they have missed no crash. */
  readonly announcesShutdown?: true;
  /** By how much it can notice a crash later than its model says (default: 0). Faults last longer by that. */
  readonly slower?: Ms;
  /** Finds the `peer` that leads from now on. Without such a group, it is the member that writes the line. */
  readonly leads?: readonly RegExp[];
  /** The same for the member that watches all others, if that role moves and is not the leader's. */
  readonly controls?: readonly RegExp[];
  /**
   * After such a line, a member has new records of the processes at the same `port`, and suspects none of them, except at the `peer`. It does
   * not say so.
   */
  readonly renews?: RegExp;
  /** Between these lines, a member judges nobody. */
  readonly blind?: { readonly from: RegExp; readonly to: RegExp };
  /** Products without one have nothing to write. Reports say instead when all other members knew of a crash. */
  readonly client?: SystemClient;
}

/**
 * A client that writes to a real system during a trial. flatline calls `write` in a loop. Before the first write and
 * after each failed write, it calls `find` to locate the node that accepts writes.
 */
export interface SystemClient {
  /**
   * Returns the endpoint that currently accepts writes, or rejects if no node knows it. After each failure, `all`
   * starts with a different node.
   */
  find(all: readonly Member[], ask: Ask): Promise<Endpoint>;
  /**
   * Returns the leader of the newest epoch, from which writes are read back. Define it if a deposed leader still
   * serves reads, because stale reads would miscount lost writes (default: `find`).
   */
  findNewest?(all: readonly Member[], ask: Ask): Promise<Endpoint>;
  /** Resolves when the system acknowledges the write of `number`. */
  write(number: number, to: Endpoint, ask: Ask): Promise<void>;
  /**
   * Returns all stored numbers, in any order. Called before each fault and at the end of the trial. An acknowledged
   * number that is missing counts as a lost write.
   */
  read(from: Endpoint, ask: Ask): Promise<readonly number[]>;
  /** Set if reading consumes the data. flatline then reads only at the end of the trial. */
  readonly readsOnce?: true;
  /**
   * The system's most common client library and its default request timeout. flatline runs a second client with
   * that timeout.
   */
  readonly usual?: { readonly name: string; readonly patience: Ms };
}

/** A TCP endpoint of a real system. */
export interface Endpoint {
  /** The host name or IP address. */
  readonly address: string;
  /** The TCP port. */
  readonly port: number;
  /** Connect with TLS. The certificate is verified only if the value is `'trusted'`. */
  readonly tls?: true | 'trusted';
}

/**
 * Sends a request over TCP, and resolves with the response. Rejects if the connection fails or the response is not
 * complete in time.
 * @param isWhole returns whether the response is complete (default: the response ends when the server closes the
 * connection)
 */
export type Say = (
  request: string | Uint8Array,
  isWhole?: (answer: Uint8Array) => boolean,
) => Promise<Uint8Array>;

/** Sends requests to a real system on behalf of a `SystemClient`. */
export interface Ask {
  /** Sends one request on a new connection. */
  (to: Endpoint, ...said: Parameters<Say>): ReturnType<Say>;
  /**
   * Sends several requests on one connection, for example to log in first. The connection closes when `turns`
   * finishes.
   */
  talk<T>(to: Endpoint, turns: (say: Say) => Promise<T>): Promise<T>;
}
