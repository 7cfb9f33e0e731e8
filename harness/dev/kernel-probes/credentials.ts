/** The TLS key and certificate of the probes, which reach their processes through the environment. */
import { makeCertificate } from '../testing/socket-probes/certificate.ts';

/** Returns the environment that the processes of a group need. The certificate is dated by the real clock. */
export function buildProbeEnv(): Record<string, string> {
  return { CREDENTIALS: JSON.stringify(makeCertificate(Date.now())) };
}

export function readProbeCredentials(): { key: string; cert: string } {
  return JSON.parse(process.env['CREDENTIALS']!);
}
