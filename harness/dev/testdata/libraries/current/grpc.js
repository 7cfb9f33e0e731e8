// One bidirectional gRPC stream, with keepalive at both ends. The timeout is the default.
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';

export const settings = { interval: 30_000, timeout: 20_000 };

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
  return () => service.forceShutdown();
}

export function client({ host, port, up, down }, settings) {
  const options = { ...toKeepaliveOptions(settings), 'grpc.enable_http_proxy': 0 };
  const channel = new grpc.Client(`${host}:${port}`, grpc.credentials.createInsecure(), options);
  let call;
  let retry;
  let isClosed = false;

  function startCall() {
    const metadata = new grpc.Metadata({ waitForReady: true });
    call = channel.makeBidiStreamRequest(chat.path, serialize, deserialize, metadata);
    call.on('metadata', () => up(call, (text) => call.write(text)));
    call.on('error', () => {});
    call.on('status', ({ details }) => {
      down(call, details);
      if (!isClosed) retry = setTimeout(startCall, 1000 + 1000 * Math.random());
    });
    call.resume();
  }

  startCall();
  return () => {
    isClosed = true;
    clearTimeout(retry);
    call.cancel();
    channel.close();
  };
}
