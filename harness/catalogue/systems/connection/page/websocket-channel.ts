/** The side of a WebSocket that the browser runs outside of the page: its TCP socket, frames and time limits. */

import type { Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import { MAX_BROWSER_HANDSHAKE_MS } from '../../../../base/programs/backoff.ts';
import { setBrowserTimer } from './browser-timer.ts';
import { connectLikeChromium, OFFLINE_FAILURE_DELAY_MS } from './connect.ts';
import type { PageContext } from './context.ts';
import { type HandshakeRequest, shakeHands } from './websocket-handshake.ts';
import { createFrameReader, createFrameWriter, type FrameWriter } from './ws-frames.ts';

/** Measured in Chromium 156, against a peer that never answers. */
const MAX_CLOSING_TIME_MS: Ms = 60_000;
/** Chromium's wait for the server to close the TCP connection, once both have sent a close frame. */
const MAX_TCP_CLOSE_WAIT_MS: Ms = 2000;

const CLOSE_CODES = { goingAway: 1001, protocolError: 1002, noStatus: 1005, abnormal: 1006 } as const;

export interface ChannelEnd {
  /** `failed` fires `error` before `close`. A connection that is `lost` once it was open fires only `close`. */
  readonly how: 'clean' | 'lost' | 'failed';
  readonly code: number;
  readonly reason: string;
}

/** The methods are called at once, also while the page is frozen. */
interface ChannelListener {
  onOpen(protocol: string): void;
  onMessage(data: Buffer, isBinary: boolean): void;
  /** Called if the server begins the closing handshake. */
  onClosing(): void;
  onEnd(end: ChannelEnd): void;
}

const FAILED: ChannelEnd = { how: 'failed', code: CLOSE_CODES.abnormal, reason: '' };
const LOST: ChannelEnd = { how: 'lost', code: CLOSE_CODES.abnormal, reason: '' };

export class WebSocketChannel {
  readonly #page: PageContext;
  readonly #listener: ChannelListener;
  readonly #stopFollowingPage: () => void;
  readonly #stopFollowingScope: () => void;
  #phase: 'connecting' | 'open' | 'closing' | 'ended' = 'connecting';
  #socket: Socket | undefined;
  #writer: FrameWriter | undefined;
  /** What the page is told if the TCP connection ends now. */
  #end = FAILED;
  #cancelTimeLimit: (() => void) | undefined;

  constructor(page: PageContext, request: HandshakeRequest, listener: ChannelListener) {
    this.#page = page;
    this.#listener = listener;
    this.#stopFollowingPage = page.state.onChange((condition, holds) => {
      if (condition === 'frozen' && !holds) this.#fail(CLOSE_CODES.goingAway);
    });
    this.#stopFollowingScope = page.scope.onEnd(() => this.#fail(CLOSE_CODES.goingAway));
    if (page.scope.hasEnded) this.#finish();
    else if (page.state.is('offline')) this.#failOffline();
    else if (page.server) this.#connect(connectLikeChromium(page.server), request);
  }

  send(data: string | Uint8Array | Blob, onWritten: () => void): void {
    if (this.#phase !== 'open') return;
    this.#writer!.send(data, { binary: typeof data !== 'string', mask: true, fin: true }, onWritten);
  }

  close(code: number | undefined, reason: string): void {
    if (this.#phase === 'connecting') this.#finish();
    if (this.#phase !== 'open') return;
    this.#sendCloseFrame(code, reason);
    this.#limitTime(MAX_CLOSING_TIME_MS);
  }

  #connect(socket: Socket, request: HandshakeRequest): void {
    this.#socket = socket;
    this.#limitTime(MAX_BROWSER_HANDSHAKE_MS);
    socket.on('error', () => this.#finish());
    socket.on('close', () => this.#finish());
    shakeHands(socket, request, {
      onAccepted: (protocol, head) => this.#open(socket, protocol, head),
      onFailed: () => this.#finish(),
    });
  }

  #open(socket: Socket, protocol: string, head: Buffer): void {
    this.#phase = 'open';
    this.#end = LOST;
    this.#cancelTimeLimit?.();
    this.#writer = createFrameWriter(socket);
    this.#listener.onOpen(protocol);

    const reader = createFrameReader();
    reader.on('message', (data, isBinary) => {
      if (this.#phase === 'open' && !this.#page.state.is('frozen')) this.#listener.onMessage(data, isBinary);
    });
    reader.on('ping', (data) => {
      if (this.#phase === 'open') this.#writer!.pong(data, true);
    });
    reader.on('conclude', (code, reason) => this.#onCloseFrame(code, reason.toString()));
    reader.on('error', () => this.#fail(CLOSE_CODES.protocolError));
    const read = (chunk: Buffer): void => {
      if (reader.writable) reader.write(chunk);
    };
    socket.on('data', read);
    socket.on('end', () => this.#finish());
    if (head.length > 0) read(head);
  }

  #sendCloseFrame(code: number | undefined, reason: string): void {
    this.#phase = 'closing';
    this.#writer!.close(code, reason, true);
  }

  #onCloseFrame(code: number, reason: string): void {
    if (this.#phase === 'ended') return;
    if (this.#phase === 'open') {
      this.#sendCloseFrame(code === CLOSE_CODES.noStatus ? undefined : code, reason);
      this.#listener.onClosing();
    }
    this.#end = { how: 'clean', code, reason };
    this.#limitTime(MAX_TCP_CLOSE_WAIT_MS);
  }

  #fail(code: number): void {
    if (this.#phase === 'open') this.#sendCloseFrame(code, '');
    this.#end = FAILED;
    this.#finish();
  }

  #failOffline(): void {
    this.#cancelTimeLimit = setBrowserTimer(() => {
      this.#page.activity.report({ kind: 'failed-offline', subject: 'connection' });
      this.#finish();
    }, OFFLINE_FAILURE_DELAY_MS);
  }

  #limitTime(limit: Ms): void {
    this.#cancelTimeLimit?.();
    this.#cancelTimeLimit = setBrowserTimer(() => this.#finish(), limit);
  }

  #finish(): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    this.#cancelTimeLimit?.();
    this.#stopFollowingPage();
    this.#stopFollowingScope();
    this.#socket?.destroy();
    this.#listener.onEnd(this.#end);
  }
}
