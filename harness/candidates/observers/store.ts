/** The `store` of an observer: a `Map` that copies its values, as a database does. */

type Key = string | number;

export type StoreWrite =
  | readonly [kind: 'set', key: Key, value: unknown]
  | readonly [kind: 'delete', key: Key]
  | readonly [kind: 'clear'];

function copy(value: unknown): unknown {
  return Object(value) === value || typeof value === 'symbol' ? structuredClone(value) : value;
}

export class ObserverStore extends Map<Key, unknown> {
  readonly #onWrite: ((write: StoreWrite) => void) | undefined;

  /**
   * @param earlier the writes of the node's earlier lives
   * @param onWrite makes a write last
   */
  constructor(earlier: Iterable<StoreWrite> = [], onWrite?: (write: StoreWrite) => void) {
    super();
    for (const write of earlier) this.#apply(write);
    this.#onWrite = onWrite;
  }

  override get(key: Key): unknown {
    return copy(super.get(key));
  }

  override set(key: Key, value: unknown): this {
    if (typeof key !== 'string' && typeof key !== 'number')
      throw new TypeError('store.set() takes a string or a number as its key');
    this.#apply(['set', key, copy(value)]);
    return this;
  }

  override delete(key: Key): boolean {
    if (!this.has(key)) return false;
    this.#apply(['delete', key]);
    return true;
  }

  override clear(): void {
    this.#apply(['clear']);
  }

  override getOrInsert(key: Key, value: unknown): unknown {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: Key, compute: (key: Key) => unknown): unknown {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key);
  }

  override entries(): MapIterator<[Key, unknown]> {
    return super.entries().map(([key, value]): [Key, unknown] => [key, copy(value)]);
  }

  override values(): MapIterator<unknown> {
    return super.values().map(copy);
  }

  override [Symbol.iterator](): MapIterator<[Key, unknown]> {
    return this.entries();
  }

  override forEach(visit: (value: unknown, key: Key, map: this) => void, self?: unknown): void {
    for (const [key, value] of this) visit.call(self, value, key, this);
  }

  #apply(write: StoreWrite): void {
    this.#onWrite?.(write);
    if (write[0] === 'set') super.set(write[1], write[2]);
    else if (write[0] === 'delete') super.delete(write[1]);
    else super.clear();
  }
}
