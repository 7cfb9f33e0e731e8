// WebSocketApp of websocket-client, which requires `timeout` to be less than `interval`.
import { end, python } from './toolchains.js';

export { server } from './websocket-stub.js';

export const settings = { interval: 2000, timeout: 1000 };
export const watchers = ['client'];
export const client = end(python('websocket-client'));
