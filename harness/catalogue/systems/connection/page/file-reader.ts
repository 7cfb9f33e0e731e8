/** A page's `Blob` is that of Node.js, which the `FileReader` of happy-dom rejects. Sockets deliver such blobs. */
import { Buffer } from 'node:buffer';
import type { PageContext } from './context.ts';
import { defineEventHandlers, defineReadyStates } from './event-handlers.ts';

const READY_STATES = ['EMPTY', 'LOADING', 'DONE'] as const;

export function installFileReader({ window, scope }: PageContext): void {
  class FileReader extends window.EventTarget {
    readonly error = null;
    result: string | ArrayBuffer | null = null;
    readyState = READY_STATES.indexOf('EMPTY');

    readAsArrayBuffer(blob: Blob): void {
      this.#read(blob, (bytes) => bytes);
    }

    readAsText(blob: Blob, encoding?: string): void {
      this.#read(blob, (bytes) => new TextDecoder(encoding).decode(bytes));
    }

    readAsBinaryString(blob: Blob): void {
      this.#read(blob, (bytes) => Buffer.from(bytes).toString('latin1'));
    }

    readAsDataURL(blob: Blob): void {
      const type = blob.type || 'application/octet-stream';
      this.#read(blob, (bytes) => `data:${type};base64,${Buffer.from(bytes).toString('base64')}`);
    }

    #read(blob: Blob, convert: (bytes: ArrayBuffer) => string | ArrayBuffer): void {
      this.readyState = READY_STATES.indexOf('LOADING');
      void blob.arrayBuffer().then((bytes) => scope.tasks.add(() => this.#finish(convert(bytes))));
    }

    #finish(result: string | ArrayBuffer): void {
      this.result = result;
      this.readyState = READY_STATES.indexOf('DONE');
      for (const type of ['load', 'loadend']) scope.fire(this, new window.ProgressEvent(type));
    }
  }

  defineReadyStates(FileReader, READY_STATES);
  defineEventHandlers(FileReader.prototype, ['load', 'loadend', 'error']);
  scope.define('FileReader', FileReader);
}
