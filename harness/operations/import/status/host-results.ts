/** The results of several hosts on one line of a status log, and the names that stand for a host. */
import { parseStatusWord } from '../cell-values.ts';
import {
  isGenericColumnName,
  isMeasurementColumnName,
  isOtherQuantityName,
  isPartialLatencyName,
} from '../names.ts';
import { isAddress, isFillerWord } from './text.ts';

export interface HostResult {
  readonly name: string;
  /** What the line says about this host, as text or as a JSON object. */
  readonly text: string;
  /** The field with the host's own time, as in `"sent_at":1772614800`. */
  readonly timeField?: string | undefined;
}

export type HostsOnLine =
  | { readonly kind: 'results'; readonly results: readonly HostResult[] }
  /** The line has one overall result, and further names that may or may not be hosts. */
  | { readonly kind: 'summary'; readonly skipped: readonly string[] }
  /** The line has several hosts, but does not say which result belongs to which. */
  | { readonly kind: 'unclear' };

/** Returns whether a name is an address, or is numbered like `db1`. */
export function looksLikeHost(name: string): boolean {
  return isAddress(name) || (/^\p{L}[\p{L}\d_-]*\d$/u.test(name) && mayNameMeasuredHost(name));
}

/** Returns whether a name could be that of a host, unlike `status` or `packet_loss`. */
export function mayNameHost(name: string): boolean {
  if (isAddress(name)) return true;
  return /^\p{L}/u.test(name) && !isGenericColumnName(name) && !name.split(/[-_]/).every(isDescriptiveWord);
}

/** Returns whether a name with a number could be a host with its latency, unlike `tls`, `p99` or `body_size`. */
export function mayNameMeasuredHost(name: string): boolean {
  if (isAddress(name)) return true;
  // A DNS server is a usual host to check.
  const isPhase = !/^dns/i.test(name) && isPartialLatencyName(name);
  return mayNameHost(name) && !isPhase && !isDescriptiveWord(name.split(/[-_]/).at(-1)!);
}

function isDescriptiveWord(word: string): boolean {
  const isQuantity = /^total$/i.test(word) || isMeasurementColumnName(word) || isOtherQuantityName(word);
  return isQuantity || isFillerWord(word) || isGenericColumnName(word) || parseStatusWord(word) !== undefined;
}
