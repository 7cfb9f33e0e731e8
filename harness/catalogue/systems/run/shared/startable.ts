import { systems } from '../../index.ts';

/** A product as people write it, such as `redis-sentinel@7.2:down-after-milliseconds=5s`. */
export interface WrittenProduct {
  /** Without the version, and with its settings. */
  readonly system: string;
  readonly version?: string;
}

const VERSION = /@(?<version>\d[\w.]*)(?=:|$)/;

/** The name of a product means the part of it that can be started: `kafka` is `kafka:broker`. */
export function startable(written: string): WrittenProduct {
  const { version } = VERSION.exec(written)?.groups ?? {};
  const text = written.replace(VERSION, '');
  const settings = /:[^:=]+=.*$/s.exec(text)?.[0] ?? '';
  const name = text.slice(0, text.length - settings.length);
  const part = systems[name]?.run
    ? name
    : Object.keys(systems).find((one) => one.startsWith(`${name}:`) && systems[one]!.run);
  return { system: `${part ?? name}${settings}`, ...(version !== undefined && { version }) };
}
