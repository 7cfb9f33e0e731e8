/** Makes a self-signed certificate for the host `server`, which Node.js itself has no function for. */
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';

const DAY_MS = 86_400_000;
const TAGS = { integer: 0x02, bits: 0x03, id: 0x06, text: 0x0c, time: 0x18, sequence: 0x30, set: 0x31 };
const SIGNATURE_IDS = {
  ed25519: Buffer.from([0x2b, 0x65, 0x70]),
  ecdsa: Buffer.from([0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02]),
};
const COMMON_NAME_ID = Buffer.from([0x55, 0x04, 0x03]);

/** Returns a key and a certificate in PEM. The certificate is valid from a day before `time` to a day after. */
export function makeCertificate(
  time: number,
  kind: keyof typeof SIGNATURE_IDS = 'ed25519',
): { key: string; cert: string } {
  const { publicKey, privateKey } =
    kind === 'ecdsa' ? generateKeyPairSync('ec', { namedCurve: 'P-256' }) : generateKeyPairSync('ed25519');
  const algorithm = encodeDer('sequence', encodeDer('id', SIGNATURE_IDS[kind]));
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
  const signature = encodeDer(
    'bits',
    Buffer.from([0]),
    sign(kind === 'ecdsa' ? 'sha256' : null, body, privateKey),
  );
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(encodeDer('sequence', body, algorithm, signature)).toString(),
  };
}

function encodeTime(time: number): Buffer {
  return encodeDer('time', Buffer.from(new Date(time).toISOString().replace(/[-:T]|\.\d+/g, '')));
}

/** Handles contents of up to 65,535 bytes. */
function encodeDer(tag: keyof typeof TAGS, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const longForm = length < 256 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([TAGS[tag], ...(length < 128 ? [length] : longForm)]), content]);
}
