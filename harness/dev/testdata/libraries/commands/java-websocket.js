// The server and client of Java-WebSocket. A pong is due by the next ping, which `timeout` only states.
import { end, java } from './toolchains.js';

const program = java('java-websocket');

export const settings = { interval: 2000, timeout: 2000 };
export const server = end(program, 'server');
export const client = end(program, 'client');
