import type { ImportFormat, ImportJob } from './define.ts';
import { forEachLogLine, LineFieldParser } from './lines.ts';
import type { ProbeSeries } from './probes/collector.ts';

const COMMAND = 'kubectl get lease -A -w -o json';
const API = /"coordination\.k8s\.io\//;
/** Matches an RFC 3339 timestamp with up to nine decimals. */
const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;
/** The maximum length of one JSON object, in characters. A list of ten thousand leases fits. */
const MAX_OBJECT_LENGTH = 2 ** 24;

const leases: ImportFormat = {
  description: `Kubernetes leases of nodes and leaders, from ${COMMAND}; each renewal is a heartbeat`,
  options: [],
  recognize: (head) => head[0]?.startsWith('{') === true && head.some((line) => API.test(line)),
  async read(job) {
    const renewals = new Renewals(job);
    await eachObject(job, (object, fields) => renewals.add(object, fields));
    renewals.end();
    return {
      numbering: 'arrivals',
      times: { kind: 'alone' },
      clock: 'each holder’s clock',
      method:
        'each renewal of a lease is a heartbeat of its holder, numbered consecutively, assuming no loss',
    };
  },
};
export default leases;

export function isJsonObjectStartLine(line: string): boolean {
  return line.startsWith('{');
}

export function isJsonObjectEndLine(line: string): boolean {
  return isJsonObjectStartLine(line) ? line.trimEnd() !== '{' : line.startsWith('}');
}

/**
 * Calls `each` for every JSON object in the log. An object is either on one line, or pretty-printed as by
 * kubectl, with only its first and last lines unindented.
 * @param each Receives the object, and `fields` positioned at the object's first line.
 */
async function eachObject(
  job: ImportJob,
  each: (object: unknown, fields: LineFieldParser) => void,
): Promise<void> {
  const start = new LineFieldParser(job.log.file);
  let text = '';
  const warnTruncated = (): void =>
    job.warn(`ignored the object in line ${start.line} because it is truncated`);
  const handle = (line: string, fields: LineFieldParser, ended: boolean): void => {
    const isFirst = isJsonObjectStartLine(line);
    if (isFirst) {
      if (text !== '') warnTruncated();
      text = '';
      start.line = fields.line;
    } else if (text === '') {
      throw fields.error('expected a JSON object', { fix: `use the output of ${COMMAND}` });
    }
    text += line;
    if (text.length > MAX_OBJECT_LENGTH) throw start.error('the object is too long to be a lease');
    if (!isJsonObjectEndLine(line)) return;
    let object: unknown;
    try {
      object = JSON.parse(text);
    } catch (error) {
      // A truncated last object is reported after the loop.
      if (!ended) return;
      throw start.error((error as Error).message, { fix: `use the output of ${COMMAND}` });
    }
    text = '';
    each(object, start);
  };
  await forEachLogLine(job.log, handle, { maxLength: MAX_OBJECT_LENGTH });
  if (text !== '') warnTruncated();
}

/** The fields that the import reads from a Lease, a list of Leases or a watch event. */
export interface KubernetesObject {
  readonly kind?: string;
  readonly metadata?: { readonly namespace?: string; readonly name?: string };
  readonly spec?: { readonly holderIdentity?: string | null; readonly renewTime?: string | null };
  readonly items?: KubernetesObject[];
  readonly object?: KubernetesObject;
}

/** Yields the leases in an object that kubectl printed: a single lease, a list, or a watch event. */
export function* extractLeases({ object, ...topLevel }: KubernetesObject): Generator<KubernetesObject> {
  const resource = object ?? topLevel;
  if (Array.isArray(resource.items))
    for (const item of resource.items) yield* extractLeases({ kind: 'Lease', ...item });
  else yield resource;
}

interface Lease {
  /** The identity of the current holder. Empty after the lease was released. */
  holder: string;
  /** The last renewal, in microseconds since 1970. */
  renewed: number;
  readonly series: ProbeSeries;
}

class Renewals {
  readonly #job: ImportJob;
  readonly #leases = new Map<string, Lease>();
  /** For each holder, the leases that it held and its series for each of them. */
  readonly #holders = new Map<string, { readonly lease: string; readonly series: ProbeSeries }[]>();
  #outOfOrderCount = 0;

  constructor(job: ImportJob) {
    this.#job = job;
  }

  add(object: unknown, fields: LineFieldParser): void {
    for (const lease of extractLeases(object as KubernetesObject)) this.#add(lease, fields);
  }

  #add({ kind, metadata, spec }: KubernetesObject, fields: LineFieldParser): void {
    if (kind !== 'Lease')
      throw fields.error(`expected a Lease, not ${kind ?? 'an object without a kind'}`, {
        fix: `use the output of ${COMMAND}`,
      });
    const name = `${metadata?.namespace}/${metadata?.name}`;
    const lease = this.#leases.get(name);
    // The lease was released, or has never been held.
    if (!spec?.holderIdentity || !spec.renewTime) {
      if (lease) lease.holder = '';
      return;
    }
    if (!metadata?.name) throw fields.error('the lease has no name');
    const renewed = parseMicros(spec.renewTime, name, fields);
    if (lease && renewed <= lease.renewed) {
      if (renewed < lease.renewed) this.#outOfOrderCount++;
      return;
    }
    this.#renew(name, lease, spec.holderIdentity, renewed);
  }

  /** Names each sender after its holder, and appends the lease name if that holder held several leases. */
  end(): void {
    for (const [holder, held] of this.#holders) {
      const isOnly = new Set(held.map(({ lease }) => lease)).size === 1;
      if (!isOnly) for (const { lease, series } of held) series.peer = `${holder}/${lease}`;
    }
    if (this.#outOfOrderCount > 0)
      this.#job.warn(
        `ignored out-of-order renewals: ${this.#outOfOrderCount}. A clock may have been set back.`,
      );
  }

  /**
   * Records a renewal as a heartbeat. A new holder becomes a new sender even if it held the lease before,
   * because no renewals were expected from it in between.
   */
  #renew(name: string, lease: Lease | undefined, holder: string, renewed: number): void {
    let current = lease;
    if (current?.holder !== holder) {
      current = { holder, renewed, series: this.#job.probes.start(holder) };
      this.#leases.set(name, current);
      this.#holders.getOrInsert(holder, []).push({ lease: name, series: current.series });
    }
    current.renewed = renewed;
    current.series.add({ isLost: false, time: renewed });
  }
}

/**
 * Parses a timestamp into microseconds since 1970. The fraction is parsed separately, because `Date` has only
 * millisecond precision.
 */
function parseMicros(time: string, lease: string, fields: LineFieldParser): number {
  const [, seconds, decimals = '', zone] = TIME.exec(time) ?? [];
  const ms = Date.parse(`${seconds}${zone}`);
  if (Number.isNaN(ms))
    throw fields.error(`expected a time such as 2026-12-01T08:00:00.000000Z, not "${time}"`, {
      field: `renewTime of ${lease}`,
    });
  return 1000 * ms + Number(decimals.padEnd(6, '0').slice(0, 6));
}
