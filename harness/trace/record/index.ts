/** Records heartbeats of services that run. */
export { type AllowedPeers, allowedPeers } from './allowed-peers.ts';
export { follow, followInput } from './follow.ts';
export { Gate } from './gate.ts';
export { hearHeartbeats } from './hear.ts';
export { Ignored } from './ignored.ts';
export type { LastHeartbeat, SenderClock } from './peer-log.ts';
export {
  formatAddress,
  type HeartbeatFields,
  isPeerName,
  listen,
  listenError,
  type OnHeartbeat,
  parseHeartbeat,
} from './receiver.ts';
export { recordHeartbeats } from './record.ts';
export { type RecordedHeartbeat, Recorder, type RecorderOutput, type RecordingSummary } from './recorder.ts';
export { sendHeartbeats } from './send.ts';
