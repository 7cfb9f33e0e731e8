import { expect, test } from 'vitest';
import { diagnoseSandboxFailure, type HostRestrictions } from './sandbox-problem.ts';

const machine = (
  settings: Record<string, string>,
  more: Partial<HostRestrictions> = {},
): HostRestrictions => ({
  isRoot: false,
  inContainer: false,
  setting: (name) => settings[name],
  ...more,
});

// These are the messages that the programs print on hosts with these kernel settings.
test.each([
  [
    'a machine without user namespaces',
    'unshare: unshare failed: No space left on device',
    machine({ 'user/max_user_namespaces': '0' }),
    'sudo sysctl -w user.max_user_namespaces=10000',
  ],
  [
    'Ubuntu 24.04',
    'unshare: write failed /proc/self/uid_map: Operation not permitted',
    machine({
      'user/max_user_namespaces': '62000',
      'kernel/apparmor_restrict_unprivileged_userns': '1',
      'kernel/unprivileged_userns_clone': '1',
    }),
    'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0',
  ],
  [
    'Debian 10',
    'unshare: unshare failed: Operation not permitted',
    machine({ 'kernel/unprivileged_userns_clone': '0' }),
    'sudo sysctl -w kernel.unprivileged_userns_clone=1',
  ],
  [
    'Docker, on Ubuntu 24.04',
    'unshare: unshare failed: Operation not permitted',
    machine({ 'kernel/apparmor_restrict_unprivileged_userns': '1' }, { isRoot: true, inContainer: true }),
    'start the container with `docker run --privileged`',
  ],
  [
    'a container that shows no sign of it',
    'mount: /proc: permission denied.\n       dmesg(1) may have more information',
    machine({}, { isRoot: true }),
    'start the container with `docker run --privileged`',
  ],
  [
    'BusyBox',
    'setpriv: unrecognized option: pdeathsig\nBusyBox v1.36.1 multi-call binary.',
    machine({}),
    'install a current util-linux (Alpine Linux: apk add util-linux util-linux-misc)',
  ],
])('%s: names what helps', (_, output, restrictions, fix) => {
  expect(diagnoseSandboxFailure(output, restrictions)).toMatchObject({
    code: 'sandbox-unavailable',
    exit: 69,
    fix,
  });
});

test('what nobody knows is shown as it is', () => {
  expect(diagnoseSandboxFailure('unshare: something new\nmore', machine({})).where).toBe(
    'unshare: something new',
  );
});
