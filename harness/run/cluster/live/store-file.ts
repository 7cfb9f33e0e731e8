/** Keeps the `store` of a live observer in a log of its writes, which outlives a SIGKILL of its process. */
import { appendFileSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { ObserverStore, type StoreWrite } from '../../../candidates/observers/store.ts';

/** Each record starts with the length of its serialized write. */
const LENGTH_BYTES = 4;

export function openStoreFile(path: string): ObserverStore {
  const file = openSync(path, 'a');
  const log = readFileSync(path);
  const writes: StoreWrite[] = [];
  let start = 0;
  while (start + LENGTH_BYTES <= log.length) {
    const end = start + LENGTH_BYTES + log.readUInt32LE(start);
    if (end > log.length) break;
    writes.push(deserialize(log.subarray(start + LENGTH_BYTES, end)));
    start = end;
  }
  // A write that the kill cut short had not returned.
  ftruncateSync(file, start);
  return new ObserverStore(writes, (write) => {
    const record = serialize(write);
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(record.length);
    appendFileSync(file, Buffer.concat([length, record]));
  });
}
