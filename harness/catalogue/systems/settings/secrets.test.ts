import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const SECRET = 'hunter2';

/** Each case has a password next to a setting, or in place of a setting's value. */
test.each<[system: string, text: string]>([
  ['etcd', `ExecStart=/usr/bin/etcd --password=${SECRET} --election-timeout=2000 --token ${SECRET}\n`],
  [
    'etcd',
    `containers:\n- args: ["--root-password=${SECRET}", "--election-timeout=2000", "--x=${SECRET}"]\n`,
  ],
  ['consul', `{"encrypt":"${SECRET}","gossip_lan":{"probe_interval":"5s"},"token":"${SECRET}"}`],
  [
    'consul',
    `env:\n  CONFIG: "{\\"key\\": \\"${SECRET}\\", \\"gossip_lan\\": {\\"probe_interval\\": \\"5s\\"}}"\n`,
  ],
  ['akka', `akka.cluster.failure-detector { threshold = 9, secret = ${SECRET} } // ${SECRET}\n`],
  ['akka', `akka.cluster.failure-detector.threshold = 9 # ${SECRET}\n`],
  ['galera', `wsrep_provider_options="socket.ssl_password=${SECRET};evs.suspect_timeout=PT8S;a=${SECRET}"\n`],
  ['rabbitmq', `url = amqp://guest:${SECRET}@host/?heartbeat=20&password=${SECRET}\n`],
  ['rabbitmq', `[{rabbit, [{default_pass, <<"${SECRET}">>}, {heartbeat, 20}]}].\n`],
  ['hazelcast', `<a><add key="hazelcast.max.no.heartbeat.seconds" value="10" note="${SECRET}"/></a>\n`],
  ['hazelcast', `- { name: hazelcast.max.no.heartbeat.seconds, value: 10, note: ${SECRET} }\n`],
  ['jgroups', `<c><FD_ALL3 timeout="40000" password="${SECRET}"/></c>\n`],
  ['redis-sentinel', `sentinel auth-pass a ${SECRET}\nsentinel down-after-milliseconds a 5000\n`],
  ['redis:cluster', `requirepass ${SECRET}\ncluster-node-timeout 5000\nuser a >${SECRET} on\n`],
  [
    'kafka',
    `props.put("sasl.password", "${SECRET}"); props.put("session.timeout.ms", 20000); // ${SECRET}\n`,
  ],
  ['kafka', `session.timeout.ms=${SECRET}\n`],
  ['kafka', `session.timeout.ms=\${TIMEOUT:${SECRET}}\n`],
  ['kafka', `session.timeout.ms=2000${SECRET}\n`],
  ['kafka', `batch.session.timeout.ms=${SECRET}\n`],
  ['kafka', `session.timeout.ms=30000\nconsumer.session.timeout.ms=${SECRET}\n`],
  ['corosync', `token: ${SECRET}\n`],
  ['kubernetes', `a: ${SECRET}\nargs: [--lease-duration, ${SECRET}]\n`],
  ['kubernetes', `a: "${SECRET}\nb: [${SECRET}\n`],
  ['kubernetes', `LEASE_DURATION=9s\nRENEW_DEADLINE={{ "${SECRET}" }}\n`],
  ['elasticsearch', `${SECRET} cluster fault_detection peer_check timeout 5\n`],
])('%s: nothing but the setting is ever shown: %s', (name, text) => {
  const system = systems[name]!;
  const shown: unknown[] = [];
  const note = (work: () => unknown): void => {
    try {
      shown.push(work());
    } catch (error) {
      shown.push(String(error), { ...(error as object) });
    }
  };
  for (const choice of [undefined, '1', '2']) {
    const source = { path: 'settings', choice };
    note(() => readSystemSettings(system, text, source));
    for (const [setting, { default: usual }] of Object.entries(system.settings))
      note(() => {
        const { text: changed, ...rest } = applySettingChanges(
          system,
          text,
          { [setting]: usual + 1000 },
          source,
        );
        // Adding a setting must not copy the password within the file either.
        expect(changed.split(SECRET).length).toBe(text.split(SECRET).length);
        return rest;
      });
  }
  expect(JSON.stringify(shown)).not.toContain(SECRET);
});
