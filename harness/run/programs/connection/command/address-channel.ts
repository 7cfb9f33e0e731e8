/**
 * Carries the rules for addresses to a live command through its environment, and its reports back through its
 * output. Programs in other languages ignore the variables.
 */
import { extname } from 'node:path';
import type {
  AddressReport,
  AddressReporter,
  AddressRules,
  SocketTarget,
} from '../../../../catalogue/systems/connection/addresses/rules.ts';

export const ADDRESS_RULES_VARIABLE = 'FLATLINE_ADDRESS_RULES';
const REPORT_PREFIX = 'flatline-address-report ';

export interface CommandAddresses {
  /** Where the server must listen, or the client must connect. */
  readonly tested: SocketTarget;
  /** Absent if no address is redirected. */
  readonly rules?: AddressRules | undefined;
}

export interface AddressChannel {
  readonly addresses: CommandAddresses;
  readonly report: AddressReporter;
}

export function buildAddressEnvironment(addresses: CommandAddresses): Record<string, string> {
  // The command imports this file too, so it does without the modules of flatline's that find scripts.
  const preload = new URL(`./address-preload${extname(import.meta.url)}`, import.meta.url);
  return {
    [ADDRESS_RULES_VARIABLE]: JSON.stringify(addresses),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${preload.href}`.trim(),
  };
}

export function formatAddressReport(report: AddressReport): string {
  return `${REPORT_PREFIX}${JSON.stringify(report)}\n`;
}

/** Returns undefined for a line of the program's own. */
export function parseAddressReport(line: string): AddressReport | undefined {
  const start = line.indexOf(REPORT_PREFIX);
  try {
    return start < 0 ? undefined : (JSON.parse(line.slice(start + REPORT_PREFIX.length)) as AddressReport);
  } catch {
    return undefined;
  }
}
