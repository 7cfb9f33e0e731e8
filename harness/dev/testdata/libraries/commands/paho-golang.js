// The Paho MQTT 5 client for Go. It waits one interval for the answer to a ping, which `timeout` only states.
import { end, go } from './toolchains.js';

export { server } from './mqtt-stub.js';

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];
export const client = end(go('paho-golang'));
