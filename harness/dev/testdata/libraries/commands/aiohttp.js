// The WebSocket client of aiohttp. It waits half an interval for a pong, which `timeout` only states.
import { end, python } from './toolchains.js';

export { server } from './websocket-stub.js';

export const settings = { interval: 2000, timeout: 1000 };
export const watchers = ['client'];
export const client = end(python('aiohttp'));
