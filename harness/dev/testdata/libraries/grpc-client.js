// For releases of grpc-js whose server has no keepalive.
export { client, server, settings } from './grpc.js';

export const watchers = ['client'];
