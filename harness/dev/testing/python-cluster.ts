/** A custom system of three Python nodes that send each other UDP heartbeats. */
import { createGuideProject } from './guides.ts';
import { writeTestFiles } from './projects.ts';

const PROGRAM = `import socket, sys, time
me, timeout, *others = sys.argv[1:]
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind((me, 7000))
udp.settimeout(0.5)
print("ready", flush=True)
heard, down = dict.fromkeys(others, time.monotonic()), set()
while True:
    for peer in others:
        udp.sendto(b"alive", (peer, 7000))
    until = time.monotonic() + 0.5
    while time.monotonic() < until:
        try:
            heard[udp.recvfrom(16)[1][0]] = time.monotonic()
        except TimeoutError:
            pass
    for peer, at in heard.items():
        if (time.monotonic() - at > float(timeout)) != (peer in down):
            down ^= {peer}
            print(peer, "is down" if peer in down else "is up", flush=True)
`;

const DEFINITION = `import { defineSystem, logLines, setting } from 'flatline';

export default defineSystem({
  settings: { timeout: setting.seconds('2s', 'Time without a heartbeat before a node is down.') },
  model: ({ timeout }) => ({ interval: 500, use: 'fixed', with: { timeout, check: 500 } }),
  log: logLines({ suspicion: 'is down', suspect: [/(?<peer>\\S+) is down/], trust: [/(?<peer>\\S+) is up/] }),
  run: {
    members: 3,
    start(me, all, { timeout }) {
      const others = all.filter((node) => node !== me).map(({ address }) => address);
      const program = \`\${import.meta.dirname}/member.py\`;
      return [{ command: ['python3', program, me.address, \`\${timeout / 1000}\`, ...others], ready: /ready/ }];
    },
  },
});
`;

/** Creates a temporary project with the definition `members.ts`, and returns its directory. */
export function createPythonClusterProject(): string {
  const cwd = createGuideProject('docs/custom-systems.md');
  writeTestFiles(cwd, { 'member.py': PROGRAM, 'members.ts': DEFINITION });
  return cwd;
}
