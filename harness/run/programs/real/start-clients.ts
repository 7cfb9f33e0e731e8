/** Starts the write and read clients of a real system, in a network namespace that no fault targets. */
import { join } from 'node:path';
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import type { SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import {
  CLIENT_JOURNAL_FILE,
  journalNameForClientTimeout,
  OVERLAPPING_CLIENT_JOURNAL_FILE,
  READ_BACK_JOURNAL_FILE,
} from '../../../trace/programs/system-record.ts';
import { FIND_LEADER_TIMEOUT_MS } from '../system-processes.ts';
import { WRITE_INTERVAL_MS } from '../write-loop.ts';
import { createRequesterWithTimeout } from './ask.ts';
import type { WriteClientConfig } from './client.ts';
import type { SystemNodeManager } from './members.ts';
import type { NamespaceNetwork } from './network.ts';
import type { ReadClientConfig } from './reader.ts';

interface StartedClients {
  /** Resolves when all clients are ready. A writer is ready after its first write. */
  readonly ready: Promise<unknown>;
  /**
   * Tells the clients when the trial starts, as a reading of `process.hrtime.bigint()`. They record their
   * writes from then on.
   */
  go(origin: bigint): void;
  /** If no log has named a leader yet, records the node that a client would write to as the leader. */
  findLeader(): Promise<void>;
  /** Rejects when a client fails or exits unexpectedly. Never resolves. */
  readonly failure: Promise<never>;
  /** Stops the writers, and resolves after the reader's final read. */
  end(): Promise<void>;
}

interface ClientsSetup extends Pick<ReadClientConfig, 'system' | 'quiet'> {
  /** The system's client, or undefined if the system does not support writes. */
  readonly client: SystemClient | undefined;
  /** The trial's directory. */
  readonly folder: string;
  /**
   * The request timeouts, with one writer for each. `write_outage` uses the first writer. Defaults to
   * `DEFAULT_REQUEST_TIMEOUT_MS`, plus the timeout of the system's usual client.
   */
  readonly patience: readonly Ms[] | undefined;
  /** The interval between the writes of each of these writers. Defaults to `WRITE_INTERVAL_MS`. */
  readonly pace: Ms | undefined;
}

/**
 * The request timeout of the client that `write_outage` describes. The value is a judgement call: with a
 * longer timeout, the client is slower to find a node that has taken over.
 */
const DEFAULT_REQUEST_TIMEOUT_MS: Ms = 500;

/**
 * The client that sees the first acknowledgement after a fault. A client that sends one write at a time can
 * miss it: with a short timeout it gives up on slow acknowledgements, and with a long one it waits for the
 * failed node. MongoDB acknowledges only every 2 s after a host failure. The values are a judgement call: at
 * most about 50 writes are pending, which stays below the connection limits of the built-in systems.
 */
const OVERLAPPING_CLIENT: Pick<WriteClientConfig, 'patience' | 'pace' | 'overlapping'> = {
  patience: 5000,
  pace: 100,
  overlapping: { findTimeout: DEFAULT_REQUEST_TIMEOUT_MS },
};

export function startSystemClients(
  members: SystemNodeManager,
  network: NamespaceNetwork,
  setup: ClientsSetup,
): StartedClients {
  const { system, client, folder, quiet } = setup;
  if (!client) {
    const failure = new Promise<never>(() => undefined);
    const noop = async (): Promise<void> => undefined;
    return { ready: noop(), go: () => undefined, findLeader: noop, failure, end: noop };
  }
  const common = { system, members: members.all };
  const writers = listWriteClients(client, setup).map((writer, i, all) =>
    startProcess<WriteClientConfig>(network, 'client', {
      ...common,
      ...writer,
      first: i + 1,
      step: all.length,
    }),
  );
  const reader = startProcess<ReadClientConfig>(network, 'reader', {
    ...common,
    journal: join(folder, READ_BACK_JOURNAL_FILE),
    quiet,
  });
  const children = [...writers, reader];
  const failure = Promise.race(children.map((child) => child.failure));
  failure.catch(() => undefined);
  return {
    ready: Promise.all(children.map((child) => child.ready)),
    go: (origin) => {
      for (const child of children) child.send({ origin: String(origin) });
    },
    async findLeader() {
      if (members.leader !== undefined) return;
      const endpoint = await Promise.resolve()
        .then(() => client.find(members.all, createRequesterWithTimeout(FIND_LEADER_TIMEOUT_MS)))
        .catch(() => undefined);
      const leader = members.all.find(({ address }) => address === endpoint?.address);
      if (leader) members.leads(leader.number);
    },
    failure,
    async end() {
      await Promise.all(writers.map((child) => child.end()));
      await reader.end();
    },
  };
}

function listWriteClients(
  { usual, concurrent }: SystemClient,
  { patience, pace = WRITE_INTERVAL_MS, folder }: ClientsSetup,
): Pick<WriteClientConfig, 'journal' | 'patience' | 'pace' | 'overlapping'>[] {
  const timeouts = patience ?? [DEFAULT_REQUEST_TIMEOUT_MS, ...(usual ? [usual.patience] : [])];
  const blocking = timeouts.map((timeout, i) => ({
    journal: join(folder, i === 0 ? CLIENT_JOURNAL_FILE : journalNameForClientTimeout(timeout)),
    patience: timeout,
    pace,
  }));
  if (!concurrent) return blocking;
  return [...blocking, { ...OVERLAPPING_CLIENT, journal: join(folder, OVERLAPPING_CLIENT_JOURNAL_FILE) }];
}

function startProcess<O extends WriteClientConfig | ReadClientConfig>(
  network: NamespaceNetwork,
  program: 'client' | 'reader',
  config: O,
) {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const child = network.spawn(
    network.client,
    [process.execPath, ...options, childProcessScriptPath(program, import.meta.url)],
    { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] },
  );
  child.send(config);
  let isOver = false;
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const ready = Promise.withResolvers<void>();
  const misused = new Promise<never>((_, reject) =>
    child.on('message', (name) => {
      if (name === 'ready') {
        ready.resolve();
        return;
      }
      reject(
        new FlatlineError('invalid-file', `the system’s client.${String(name)}() did not return a promise`, {
          where: config.system,
          fix: `declare it as async ${String(name)}(…) { … }`,
        }),
      );
    }),
  );
  const unexpectedExit = ended.then((): Promise<never> => {
    if (isOver) return new Promise(() => undefined);
    throw new Error(`the system’s ${program} process exited unexpectedly`);
  });
  const failure = Promise.race([misused, unexpectedExit]);
  failure.catch(() => undefined);
  return {
    ready: ready.promise,
    send: (message: object) => void child.send(message),
    failure,
    async end(): Promise<void> {
      isOver = true;
      child.send('end');
      await Promise.race([ended, misused]);
    },
  };
}
