import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import { readSystemSettings } from './read.ts';

function controller(name: string, image: string) {
  const text = `kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: ${name}
          image: ${image}
          args: [--leader-election-lease-duration=90s]
        - name: proxy
          image: example.com/csi-attacher:v4
`;
  return readSystemSettings(systems['kubernetes']!, text, { path: 'deployment.yaml', choice: name });
}

test('takes what the file lacks from the defaults of its program', () => {
  const { values, notes } = controller('controller', 'quay.io/jetstack/cert-manager-controller:v1.15.0');
  expect(values).toEqual({ 'lease-duration': 90_000, 'renew-deadline': 40_000, 'retry-period': 15_000 });
  expect(notes[0]).toContain('renew-deadline 40s, retry-period 15s');
});

test.each([
  ['ghcr.io/fluxcd/source-controller:v1.4.1', 35_000],
  ['gcr.io/knative-releases/knative.dev/serving/cmd/controller@sha256:1', 60_000],
  ['quay.io/openshift/origin-machine-config-operator:4.17', 137_000],
  ['registry.k8s.io/autoscaling/cluster-autoscaler:v1.31.0', 15_000],
])('%s without any flags', (image, lease) => {
  const text = `containers: [{ name: manager, image: '${image}' }]\n`;
  const { values, set } = readSystemSettings(systems['kubernetes']!, text, { path: 'deployment.yaml' });
  expect({ lease: values['lease-duration'], set }).toEqual({ lease, set: [] });
});

test('asks for the defaults of a program that it does not know', () => {
  const { values, notes } = controller('mine', 'example.com/mine:1');
  expect(values).toMatchObject({ 'renew-deadline': 10_000 });
  expect(notes[0]).toContain('If your program has different defaults');
});

test('needs no word about programs that have the usual ones', () => {
  expect(controller('kube-scheduler', 'registry.k8s.io/kube-scheduler:v1.33.0').notes).toEqual([]);
});

test('a program that also has another failure detector keeps the defaults of its leases', () => {
  const text =
    'containers:\n  - name: kube-controller-manager\n    args: [--leader-elect-lease-duration=20s]\n';
  const { values } = readSystemSettings(systems.kubernetes!, text, { path: 'pod.yaml' });
  expect(values).toEqual({ 'lease-duration': 20_000, 'renew-deadline': 10_000, 'retry-period': 2000 });
});
