import { expect, test } from 'vitest';
import { suggestFixForUnhealthyAddress } from './unhealthy-advice.ts';

test.each([
  ['rediss://db', 'self-signed certificate in certificate chain', 'set NODE_EXTRA_CA_CERTS'],
  ['POST https://shop/{n}', 'unable to verify the first certificate', 'set NODE_EXTRA_CA_CERTS'],
  ['postgresql://db/shop', 'unable to get local issuer certificate', 'add sslrootcert=<file>'],
  ['redis://db', 'read ECONNRESET', 'write rediss://'],
  ['redis-sentinel://a,b/shop', 'read ECONNRESET', 'write rediss-sentinel://'],
  ['rediss://db', 'read ECONNRESET', 'check the address and the login'],
  ['redis://db', 'connect ECONNREFUSED 127.0.0.1:6379', 'check the address and the login'],
])('%s, failing with "%s": %s', (address, failure, fix) => {
  expect(suggestFixForUnhealthyAddress(address, failure)).toContain(fix);
});
