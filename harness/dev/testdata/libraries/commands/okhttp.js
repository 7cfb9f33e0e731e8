// The WebSocket client of OkHttp. A pong is due by the next ping, which `timeout` only states.
import { end, java } from './toolchains.js';

export { server } from './websocket-stub.js';

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];
export const client = end(java('okhttp'));
