/** Tells whether a client without a heartbeat may only be waiting for the built-in server to log it in. */
import type { PeerProtocol } from '../../../../base/model/connection.ts';
import { EXCHANGE_TIME_MS, type LinkActivity } from './link-activity.ts';

/** Only the messages of the application count, which have no label. */
export function isFirstMessageIgnored(
  { openingMessages, healthyMessages, ends }: LinkActivity,
  { answer }: PeerProtocol,
): boolean {
  const isOfClient = ({ sender, label }: (typeof openingMessages)[number]): boolean =>
    sender === 'client' && label === undefined;
  // A guess may reply to a login that mentions heartbeats, as that of STOMP does, but cannot accept it.
  if (answer !== 'exported' && openingMessages.some(isOfClient)) return true;
  const first = openingMessages.find(isOfClient) ?? healthyMessages.find(isOfClient);
  if (!first) return false;
  // A greeting can reach the client while its message is still under way.
  const receivedAt = ends.server.arrivals.find((at) => at > first.at) ?? first.at;
  return !ends.client.arrivals.some((at) => receivedAt < at && at <= receivedAt + EXCHANGE_TIME_MS);
}
