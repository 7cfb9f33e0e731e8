// The Paho MQTT 3 client for Go. It checks its deadlines twice per interval, in whole seconds.
import { end, go } from './toolchains.js';

export { server } from './mqtt-stub.js';

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];
export const client = end(go('paho-mqtt-golang'));
