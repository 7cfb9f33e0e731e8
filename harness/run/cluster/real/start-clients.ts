/** Starts the clients of a product, in a place of the network that no fault strikes. */
import { join } from 'node:path';
import type { Ms } from '../../../base/model.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { entry } from '../../../base/util/host.ts';
import type { SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import { CLIENT_JOURNAL, patientJournal, READER_JOURNAL } from '../../../trace/live-trial.ts';
import { askWithin } from './ask.ts';
import type { ClientOrder } from './client.ts';
import type { Members } from './members.ts';
import type { RealNetwork } from './network.ts';
import type { ReaderOrder } from './reader.ts';

interface StartedClients {
  /** Resolves when all have written for the first time. */
  readonly ready: Promise<unknown>;
  /** From now on, they journal what they write. */
  go(origin: bigint): void;
  /** If no log has said who leads, it is the member that a client would write to. */
  findLeader(): Promise<void>;
  /** Rejects when one of them ends by itself; never resolves. */
  readonly failure: Promise<never>;
  /** Resolves when somebody has read what is left of the writes. */
  end(): Promise<void>;
}

interface ClientsSetup extends Pick<ReaderOrder, 'system' | 'quiet'> {
  /** Absent if there is nothing to write. */
  readonly client: SystemClient | undefined;
  /** Of the trial. */
  readonly folder: string;
  /** One client for each. Figures and thresholds are those of the first (default: `ANSWER_LIMIT`, and the product's usual client). */
  readonly patience: readonly Ms[] | undefined;
}

/** A client that waits for longer would notice later that another member has taken over. */
const ANSWER_LIMIT: Ms = 500;
const FIND_LIMIT: Ms = 2000;

export function startClients(
  members: Members,
  network: RealNetwork,
  { system, client, folder, quiet, patience }: ClientsSetup,
): StartedClients {
  if (!client) {
    const failure = new Promise<never>(() => undefined);
    const nothing = async (): Promise<void> => undefined;
    return { ready: nothing(), go: () => undefined, findLeader: nothing, failure, end: nothing };
  }
  const common = { system, members: members.all };
  const patiences = patience ?? [ANSWER_LIMIT, ...(client.usual ? [client.usual.patience] : [])];
  const writers = patiences.map((limit, i) =>
    startProcess<ClientOrder>(network, 'client', {
      ...common,
      journal: join(folder, i === 0 ? CLIENT_JOURNAL : patientJournal(limit)),
      patience: limit,
      first: i + 1,
      step: patiences.length,
    }),
  );
  const reader = startProcess<ReaderOrder>(network, 'reader', {
    ...common,
    journal: join(folder, READER_JOURNAL),
    quiet,
  });
  const all = [...writers, reader];
  const failure = Promise.race(all.map((one) => one.failure));
  failure.catch(() => undefined);
  return {
    ready: Promise.all(all.map((one) => one.ready)),
    go: (origin) => {
      for (const one of all) one.send({ origin: String(origin) });
    },
    async findLeader() {
      if (members.leader !== undefined) return;
      const found = await Promise.resolve()
        .then(() => client.find(members.all, askWithin(FIND_LIMIT)))
        .catch(() => undefined);
      const leader = members.all.find(({ address }) => address === found?.address);
      if (leader) members.leads(leader.number);
    },
    failure,
    async end() {
      await Promise.all(writers.map((one) => one.end()));
      await reader.end();
    },
  };
}

function startProcess<O extends ClientOrder | ReaderOrder>(
  network: RealNetwork,
  program: 'client' | 'reader',
  order: O,
) {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const child = network.spawn(
    network.client,
    [process.execPath, ...options, entry(program, import.meta.url)],
    { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] },
  );
  child.send(order);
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
          where: order.system,
          fix: `declare it as async ${String(name)}(…) { … }`,
        }),
      );
    }),
  );
  const early = ended.then((): Promise<never> => {
    if (isOver) return new Promise(() => undefined);
    throw new Error(`the system’s ${program} process exited unexpectedly`);
  });
  const failure = Promise.race([misused, early]);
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
