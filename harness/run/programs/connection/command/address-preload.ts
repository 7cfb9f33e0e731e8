/** Node.js imports this before the program of a live command, to apply the rules for its addresses. */
import { writeSync } from 'node:fs';
import { createOutsideAddressNotice } from '../../../../base/programs/side-effects.ts';
import { applyAddressRules } from '../../../../catalogue/systems/connection/addresses/hooks.ts';
import { watchOutsideAddresses } from '../../../../catalogue/systems/connection/addresses/outside.ts';
import type {
  AddressReport,
  AddressRules,
} from '../../../../catalogue/systems/connection/addresses/rules.ts';
import { ADDRESS_RULES_VARIABLE, formatAddressReport } from './address-channel.ts';

const STDERR = 2;

function sendReport(report: AddressReport): void {
  try {
    writeSync(STDERR, formatAddressReport(report));
  } catch {
    // A full or closed pipe must not fail the program's own call.
  }
}

const writtenRules = process.env[ADDRESS_RULES_VARIABLE];
if (writtenRules !== undefined) {
  const rules = JSON.parse(writtenRules) as AddressRules;
  const reported = new Set<string>();
  watchOutsideAddresses({
    kind: 'report',
    report(address) {
      if (!reported.has(address)) sendReport({ kind: 'notice', notice: createOutsideAddressNotice(address) });
      reported.add(address);
    },
    getTestedPort: () => rules.given?.port,
  });
  applyAddressRules(rules, sendReport);
}
