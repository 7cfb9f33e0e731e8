/** Parses the format `text/event-stream` of the HTML standard. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { PageResponse } from './http-client.ts';

export type EventStreamItem =
  | { readonly kind: 'event'; readonly type: string; readonly data: string }
  | { readonly kind: 'id'; readonly id: string }
  | { readonly kind: 'retry'; readonly delay: Ms };

const FIELD = /^([^:]*):? ?(.*)$/s;
const LINE_BREAK = /\r\n|\r|\n/;

export async function* parseEventStream(body: PageResponse['body']): AsyncIterable<EventStreamItem> {
  let type = '';
  let id: string | undefined;
  let dataLines: string[] = [];
  for await (const line of readLines(body)) {
    const [, name, value = ''] = FIELD.exec(line)!;
    if (name === 'event') type = value;
    else if (name === 'data') dataLines.push(value);
    else if (name === 'id' && !value.includes('\0')) id = value;
    else if (name === 'retry' && /^\d+$/.test(value)) yield { kind: 'retry', delay: Number(value) };
    if (line !== '') continue;
    // The ID of an event that is cut off must not count, or the server would never send that event again.
    if (id !== undefined) yield { kind: 'id', id };
    id = undefined;
    if (dataLines.length > 0) yield { kind: 'event', type: type || 'message', data: dataLines.join('\n') };
    type = '';
    dataLines = [];
  }
}

/** Drops a byte order mark, and a last line that has no end. */
async function* readLines(body: PageResponse['body']): AsyncIterable<string> {
  const decoder = new TextDecoder();
  let unfinished = '';
  let followsCarriageReturn = false;
  for await (const chunk of body) {
    const text = decoder.decode(chunk, { stream: true });
    const lines = (followsCarriageReturn && text.startsWith('\n') ? text.slice(1) : text).split(LINE_BREAK);
    followsCarriageReturn = text.endsWith('\r');
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop()!;
    yield* lines;
  }
}
