// The MQTT client rumqttc. The answer to a ping is due by the next one, which `timeout` only states.
import { end, rust } from './toolchains.js';

export { server } from './mqtt-stub.js';

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];
export const client = end(rust('rumqttc', ['tokio@1 --features macros,rt,signal,sync,time']));
