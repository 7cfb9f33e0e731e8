// gorilla/websocket has no heartbeat. Both ends follow the recipe of its chat example: send pings, and let each
// pong extend the read deadline.
import { end, go } from './toolchains.js';

const program = go('gorilla-websocket');

export const settings = { interval: 2000, timeout: 2000 };
export const server = end(program, 'server');
export const client = end(program, 'client');
