/** Finds heartbeats in what other programs print: ping, kubectl, the watched system itself, or anything with a line for each. */
import { basename } from 'node:path';
import type { NodeId } from '../../base/model.ts';
import type { LogEvent } from '../../catalogue/systems/logs/events.ts';
import { messageOf } from '../../catalogue/systems/logs/read.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { withoutDecoration } from '../../trace/import/lines.ts';
import { isPingTalk, pingedIn, replyIn, unwrapped } from '../../trace/import/ping.ts';
import { isWindowsHeading, isWindowsReply } from '../../trace/import/windows-ping.ts';
import { type HeartbeatFields, parseHeartbeat } from '../../trace/record/receiver.ts';
import { LeaseLines, type LeaseListener } from './lease-lines.ts';
import type { What } from './peer.ts';

export interface LineListener extends LeaseListener {
  /** What the log of the system says. @param silence in ms, if the log says it */
  decided(peer: NodeId, what: What, silence?: number): void;
}

/** What heartbeats look like that flatline sends. */
const NUMBERED = /^\S+[ \t]+\d{1,10}(?:[ \t]+[\d.]+)?$/;
/** A date or a number is nobody's name. */
const TIME = /^[\d.,:TZ+-]+$/;
const ADDRESS = /^\d+\.\d+\.\d+\.\d+$/;

const DECISIONS: Partial<Record<LogEvent['state'], What>> = {
  suspect: 'suspected by the system',
  trust: 'trusted by the system',
  late: 'late for the system',
};

/** Reads one file, line by line. */
export class LineReader {
  readonly #listener: LineListener;
  readonly #log: System['log'];
  readonly #leases: LeaseLines;
  /** The name of a peer that its lines do not name. */
  #peer: NodeId;
  /** The last request that ping sent. */
  #newest: number | undefined;
  /** Whom the log has named last. */
  #named: NodeId;
  /** Whether only answers are heartbeats: ping and kubectl print other lines too. */
  #isKnown = false;

  /** @param system whose log this may be */
  constructor(file: string, system: System | undefined, listener: LineListener) {
    this.#peer = basename(file).replace(/\.\w+$/, '') || file;
    this.#named = this.#peer;
    this.#log = system?.log;
    this.#listener = listener;
    this.#leases = new LeaseLines(listener);
  }

  /** Lines that are no news, but say what follows. */
  head(lines: readonly string[]): void {
    this.#isKnown ||= lines.some(isOfPing);
    const host = lines.map(pingedIn).find((name) => name !== undefined);
    if (host !== undefined) this.#peer = host;
  }

  line(bytes: Uint8Array): void {
    const text = withoutDecoration(
      Buffer.from(bytes)
        .toString('utf8')
        .replace(/^\ufeff/, ''),
    );
    if (text === '') return;
    const reply = replyIn(text);
    if (this.#leases.line(text)) this.#isKnown = true;
    else if (reply !== undefined) this.#reply(reply);
    else if (isWindowsReply(text)) this.#answered({});
    else if (isPingTalk(text) || isWindowsHeading(text)) this.head([text]);
    else if (!this.#isKnown) this.#other(text, bytes);
  }

  #answered(heartbeat: HeartbeatFields): void {
    this.#isKnown = true;
    this.#listener.heard({ ...heartbeat, peer: this.#peer });
  }

  #reply(printed: number): void {
    const seq = unwrapped(printed, this.#newest ?? printed);
    this.#newest = Math.max(this.#newest ?? seq, seq);
    this.#answered({ seq: Math.max(0, seq) });
  }

  #other(text: string, bytes: Uint8Array): void {
    if (NUMBERED.test(text)) {
      const { peer = '', malformed, ...fields } = parseHeartbeat(bytes);
      if (!malformed && (ADDRESS.test(peer) || !TIME.test(peer))) {
        this.#listener.heard({ ...fields, peer });
        return;
      }
    }
    // a log of the system has many lines that are no heartbeats
    if (this.#log) for (const event of this.#log.read(messageOf(text))) this.#take(event);
    else this.#listener.heard({ peer: this.#peer });
  }

  #take(event: LogEvent): void {
    if (!('peer' in event)) return;
    const peer = event.peer || this.#named;
    if (event.state === 'named') this.#named = peer;
    else if (event.state === 'heartbeat') this.#listener.heard({ peer });
    const what = DECISIONS[event.state];
    if (what) this.#listener.decided(peer, what, event.state === 'late' ? event.silence : undefined);
  }
}

function isOfPing(line: string): boolean {
  return isPingTalk(line) || replyIn(line) !== undefined || isWindowsHeading(line) || isWindowsReply(line);
}
