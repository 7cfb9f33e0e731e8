/** Makes a self-signed certificate for the host `server`, which Node.js itself has no function for. */
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';

const DAY_MS = 86_400_000;
const TAGS = { integer: 0x02, bits: 0x03, id: 0x06, text: 0x0c, time: 0x18, sequence: 0x30, set: 0x31 };
const ED25519_ID = Buffer.from([0x2b, 0x65, 0x70]);
const COMMON_NAME_ID = Buffer.from([0x55, 0x04, 0x03]);

/** Returns a key and a certificate in PEM. The certificate is valid from a day before `time` to a day after. */
export function makeCertificate(time: number): { key: string; cert: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const algorithm = encodeDer('sequence', encodeDer('id', ED25519_ID));
  const commonName = [encodeDer('id', COMMON_NAME_ID), encodeDer('text', Buffer.from('server'))];
  const name = encodeDer('sequence', encodeDer('set', encodeDer('sequence', ...commonName)));
  const body = encodeDer(
    'sequence',
    encodeDer('integer', Buffer.from([1])),
    algorithm,
    name,
    encodeDer('sequence', encodeTime(time - DAY_MS), encodeTime(time + DAY_MS)),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
  );
  const signature = encodeDer('bits', Buffer.from([0]), sign(null, body, privateKey));
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(encodeDer('sequence', body, algorithm, signature)).toString(),
  };
}

function encodeTime(time: number): Buffer {
  return encodeDer('time', Buffer.from(new Date(time).toISOString().replace(/[-:T]|\.\d+/g, '')));
}

/** Handles contents of up to 255 bytes. */
function encodeDer(tag: keyof typeof TAGS, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const length = content.length < 128 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.from([TAGS[tag], ...length]), content]);
}
