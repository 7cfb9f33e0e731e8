// The Paho MQTT client for Python. It waits one interval for the answer to a ping, which `timeout` only states.
import { end, python } from './toolchains.js';

export { server } from './mqtt-stub.js';

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];
export const client = end(python('paho-mqtt'));
