/** Turns what happens to one end of a simulated TCP connection into events. */
import type { NetworkAction, WriteContent } from '../../../base/event-log.ts';
import { ContentReader } from '../event-log/content-reader.ts';
import type { MessageTap } from '../event-log/message-tap.ts';
import type { ProgramProbe } from '../event-log/program-probe.ts';
import type { TcpConnection } from './network/tcp.ts';
import type { SocketObserver } from './runtime/process.ts';

interface FullRecording {
  readonly tap: MessageTap;
  readonly probe: ProgramProbe | undefined;
}

type Recorder = (action: NetworkAction, clientPort?: number) => void;

/** What the summary needs to know of the data, without an event for each message. */
interface DataListener {
  onArrival(): void;
  onWrite(): void;
  onContent(content: WriteContent): void;
  onShutdown(): void;
}

export class ConnectionWatch implements SocketObserver {
  readonly #connection: TcpConnection;
  /** Undefined if only the summary is recorded. */
  readonly #full: FullRecording | undefined;
  readonly #record: Recorder;
  readonly #listener: DataListener;
  readonly #clientPort: number;
  readonly #reader = new ContentReader();
  #receivedBytes = 0;
  /** The kinds of event that happen once, and have happened. */
  readonly #recorded = new Set<NetworkAction['kind']>();

  constructor(
    connection: TcpConnection,
    full: FullRecording | undefined,
    record: Recorder,
    listener: DataListener,
  ) {
    this.#listener = listener;
    this.#connection = connection;
    this.#full = full;
    this.#record = record;
    this.#clientPort = connection.isOutgoing ? connection.localPort : connection.remotePort;
    if (connection.isOutgoing) this.#recordOnce({ kind: 'connect' });
    this.onChange();
  }

  onChange(): void {
    const { isEstablished, isOutgoing, receivedBytes, hasReceivedFin, error, exceededLimit } =
      this.#connection;
    if (isEstablished) this.#recordOnce({ kind: 'open' });
    if (receivedBytes > this.#receivedBytes) this.#listener.onArrival();
    this.#receivedBytes = receivedBytes;
    const delivery = this.#full?.tap.recordArrival(isOutgoing ? 'server' : 'client', receivedBytes);
    if (delivery) this.#record(delivery);
    if (hasReceivedFin && this.#full) this.#recordOnce({ kind: 'fin-received' });
    if (error)
      this.#recordOnce({ kind: 'socket-error', code: error, ...(exceededLimit && { limit: exceededLimit }) });
  }

  onInput(): void {
    this.#full?.probe?.beginCallback({ kind: 'input', ports: [this.#clientPort] });
  }

  onRead(bytes: number): void {
    this.#full?.probe?.record({ kind: 'read', bytes }, [this.#clientPort]);
  }

  onWrite(data: Uint8Array): void {
    if (data.length === 0) return;
    const sender = this.#connection.isOutgoing ? 'client' : 'server';
    if (this.#full) this.#record(this.#full.tap.recordWrite(sender, data));
    else this.#listener.onWrite();
    this.#listener.onContent(this.#reader.read(data));
  }

  onShutdown(): void {
    this.#listener.onShutdown();
    this.#recordFarewell('fin-sent');
  }

  onClose(how: 'close' | 'reset'): void {
    this.#recordFarewell(how === 'reset' || this.#connection.hasUnreadData ? 'rst-sent' : 'fin-sent');
    this.#recordOnce({ kind: 'closed' });
  }

  #recordFarewell(kind: 'fin-sent' | 'rst-sent'): void {
    if (this.#full && this.#connection.canSend && !this.#recorded.has('closed')) this.#recordOnce({ kind });
  }

  #recordOnce(action: NetworkAction): void {
    if (this.#recorded.has(action.kind)) return;
    this.#recorded.add(action.kind);
    this.#record(action, this.#clientPort);
  }
}
