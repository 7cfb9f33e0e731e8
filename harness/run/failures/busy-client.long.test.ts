/** The traffic of an application does not hide a stale timer. */
import { defineBusyClientTests } from '../../dev/testing/across-tiers/busy-client.ts';

defineBusyClientTests(['stale-timer']);
