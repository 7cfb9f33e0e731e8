/** What flatline says of the side effects of programs. */
import type { RoleNotice } from '../notice.ts';

export const STUB_ADVICE: string =
  'replace the module that does so with a stub (in a connection system, through `alias` of the export `bundler`); ' +
  'or run it live, without --simulate, where its side effects are real';

export function createOutsideAddressNotice(address: string): RoleNotice {
  return {
    id: 'outside-address',
    message: 'your code reached these addresses outside the test',
    subject: address,
    advice: 'if it must not, replace that module with a stub, through `alias` of the export `bundler`',
  };
}
