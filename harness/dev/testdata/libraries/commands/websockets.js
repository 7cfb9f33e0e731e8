// The asyncio server and client of websockets. After a missed pong, an end waits up to one more second for the
// connection to close, before it tells the application.
import { end, python } from './toolchains.js';

const program = python('websockets');

export const settings = { interval: 2000, timeout: 2000 };
export const server = end(program, 'server');
export const client = end(program, 'client');
