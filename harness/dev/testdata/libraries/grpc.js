// One bidirectional gRPC stream, with keepalive at both ends.
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';

export const settings = { interval: 2000, timeout: 2000 };

const serialize = (text) => Buffer.from(text);
const deserialize = (bytes) => bytes.toString();

const chat = {
  path: '/test/Chat',
  requestStream: true,
  responseStream: true,
  requestSerialize: serialize,
  requestDeserialize: deserialize,
  responseSerialize: serialize,
  responseDeserialize: deserialize,
};

function toKeepaliveOptions({ interval, timeout }) {
  return { 'grpc.keepalive_time_ms': interval, 'grpc.keepalive_timeout_ms': timeout };
}

export async function server({ host, port, up, down }, settings) {
  function acceptCall(call) {
    call.on('cancelled', () => down(call, 'cancelled'));
    call.on('error', () => {});
    call.resume();
    call.sendMetadata(new grpc.Metadata());
    up(call, (text) => call.write(text));
  }

  const service = new grpc.Server(toKeepaliveOptions(settings));
  service.addService({ chat }, { chat: acceptCall });
  const bind = promisify(service.bindAsync.bind(service));
  await bind(`${host}:${port}`, grpc.ServerCredentials.createInsecure());
  service.start();
}

export function client({ host, port, up, down }, settings) {
  const options = { ...toKeepaliveOptions(settings), 'grpc.enable_http_proxy': 0 };
  const channel = new grpc.Client(`${host}:${port}`, grpc.credentials.createInsecure(), options);

  function startCall() {
    const call = channel.makeBidiStreamRequest(chat.path, serialize, deserialize);
    call.on('metadata', () => up(call, (text) => call.write(text)));
    call.on('error', () => {});
    call.on('status', ({ details }) => {
      down(call, details);
      setTimeout(startCall, 200);
    });
    call.resume();
  }

  startCall();
}
