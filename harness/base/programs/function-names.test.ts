import { expect, test } from 'vitest';
import { isConnectFunctionName, isStopFunctionName } from './function-names.ts';

test.each(['disconnect', 'Close', 'STOP', 'disconnectFeed', 'wsDisConnect', 'shutDown', 'close_socket'])(
  '%s stops a client',
  (name) => {
    expect(isStopFunctionName(name)).toBe(true);
  },
);

test.each(['connect', 'onClose', 'closeAndReconnect', 'stopHeartbeat', 'endpoint', 'leave', '関数'])(
  '%s does not',
  (name) => {
    expect(isStopFunctionName(name)).toBe(false);
  },
);

test.each([
  'connect',
  'reconnectFeed',
  'wsOpen',
  'forceReconnect',
  'retry now',
  'handleRetryClick',
  'restartStream',
])('%s asks for a connection', (name) => {
  expect(isConnectFunctionName(name)).toBe(true);
});

test.each([
  'disconnect',
  'isConnected',
  'cancelReconnect',
  'retryUpload',
  'startTyping',
  'unsubscribe',
  'click',
])('%s does not', (name) => {
  expect(isConnectFunctionName(name)).toBe(false);
});
