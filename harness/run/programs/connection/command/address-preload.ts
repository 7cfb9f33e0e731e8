/** Node.js imports this before the program of a live command, to apply the rules for its addresses. */
import { writeSync } from 'node:fs';
import type { RoleNotice } from '../../../../base/notice.ts';
import {
  createOutsideAddressNotice,
  createRefusedHostNotice,
} from '../../../../base/programs/side-effects.ts';
import { applyAddressRules } from '../../../../catalogue/systems/connection/addresses/hooks.ts';
import { watchOutsideAddresses } from '../../../../catalogue/systems/connection/addresses/outside.ts';
import type { AddressReport } from '../../../../catalogue/systems/connection/addresses/rules.ts';
import { ADDRESS_RULES_VARIABLE, type CommandAddresses, formatAddressReport } from './address-channel.ts';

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
  const { tested, rules } = JSON.parse(writtenRules) as CommandAddresses;
  const reported = new Set<string | undefined>();
  const notifyOnce = (notice: RoleNotice): void => {
    if (!reported.has(notice.subject)) sendReport({ kind: 'notice', notice });
    reported.add(notice.subject);
  };
  watchOutsideAddresses({
    kind: 'live',
    // Without rules, a local address is more likely one of a launcher, such as the pipe of tsx.
    onReached: (address) => rules && notifyOnce(createOutsideAddressNotice(address)),
    onRefused: (address) => notifyOnce(createRefusedHostNotice(address)),
    getTested: () => tested,
  });
  if (rules) applyAddressRules(rules, sendReport);
}
