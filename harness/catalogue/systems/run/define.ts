/**
 * How a real product is started, and how its own clients write. Files in systems/ say what to do; the lab in cluster/real/ starts the processes and
 * opens the connections.
 */
import type { Ms } from '../../../base/model.ts';
import type { SystemLog } from '../log-events.ts';

/** One machine of a real cluster. */
export interface Member {
  /** Counted from 1. */
  readonly number: number;
  /** As `n1`. All members find one another by it. */
  readonly name: string;
  readonly address: string;
  /** The working folder of its processes. */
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
 * Writes as the product's own clients do. The lab calls `write` all the time, one after another, and `find` before the first one and after each that
 * failed.
 */
export interface SystemClient {
  /** Where to write now. Rejects if nobody knows. After each failure, `all` begins with another member. */
  find(all: readonly Member[], ask: Ask): Promise<Endpoint>;
  /**
   * Where to read writes back: the leader of the newest epoch (default: `find`). Needed if a deposed leader still answers reads, which
   * would hide lost writes or invent some.
   */
  findNewest?(all: readonly Member[], ask: Ask): Promise<Endpoint>;
  /** Resolves when the product says that it has stored this number. */
  write(number: number, to: Endpoint, ask: Ask): Promise<void>;
  /**
   * All numbers that can be read, in any order. Called before each fault and at the end: what is missing was lost, whatever the product said.
   */
  read(from: Endpoint, ask: Ask): Promise<readonly number[]>;
  /** Reading changes what is there, so it happens only at the end. */
  readonly readsOnce?: true;
  /** What most programs use, and how long that waits for an answer unless somebody changes it. Another client waits as long. */
  readonly usual?: { readonly name: string; readonly patience: Ms };
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
  /** Encrypted from the first byte on. Nobody checks the certificate, unless it has to be `trusted`. */
  readonly tls?: true | 'trusted';
}

/**
 * Sends a request over TCP, and resolves with the answer. Rejects without a connection, or without a whole answer in time.
 * @param isWhole whether this is all of the answer (default: it ends when the other side closes the connection)
 */
export type Say = (
  request: string | Uint8Array,
  isWhole?: (answer: Uint8Array) => boolean,
) => Promise<Uint8Array>;

export interface Ask {
  /** One request on a connection of its own. */
  (to: Endpoint, ...said: Parameters<Say>): ReturnType<Say>;
  /** Several on the same connection, as for a login. It closes when `turns` has ended. */
  talk<T>(to: Endpoint, turns: (say: Say) => Promise<T>): Promise<T>;
}
