// rumq-client, the predecessor of rumqttc, with its shortest keepalive. An idle client waits one second for the
// answer to a ping, which `timeout` only states. Each release needs the rumq-core of the same version.
import { end, rust, version } from './toolchains.js';

export { server } from './mqtt-stub.js';

export const settings = { interval: 5000, timeout: 1000 };
export const watchers = ['client'];
export const client = end(rust('rumq-client', [`rumq-core@=${version}`, 'tokio@0.2 --features full']));
