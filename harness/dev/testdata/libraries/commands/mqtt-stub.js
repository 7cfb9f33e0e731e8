// A stub of an MQTT broker (3.1, 3.1.1 and 5, QoS 0). It answers pings, and does not watch its clients.
import { once } from 'node:events';
import { createServer } from 'node:net';
import mqtt from 'mqtt-packet';

export async function server({ host, port, up, down }) {
  const broker = createServer({ noDelay: true }, (socket) => {
    const parser = mqtt.parser();
    let protocolVersion;
    const write = (packet) => socket.writable && socket.write(mqtt.generate(packet, { protocolVersion }));

    parser.on('packet', (packet) => {
      if (packet.cmd === 'connect') {
        protocolVersion = packet.protocolVersion;
        write({ cmd: 'connack', returnCode: 0, reasonCode: 0 });
      }
      if (packet.cmd === 'subscribe') {
        write({ cmd: 'suback', messageId: packet.messageId, granted: [0] });
        up(socket, (payload) => write({ cmd: 'publish', topic: packet.subscriptions[0].topic, payload }));
      }
      if (packet.cmd === 'pingreq') write({ cmd: 'pingresp' });
      if (packet.cmd === 'disconnect') socket.end();
    });
    parser.on('error', () => socket.destroy());
    socket.on('data', (data) => parser.parse(data));
    socket.on('error', () => {});
    socket.on('close', () => down(socket, 'closed'));
  });
  await once(broker.listen(port, host), 'listening');
}
