import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  deriveSystemWithDefaults,
  durationSetting,
  numberSetting,
  type SettingValues,
  type System,
  secondsSetting,
  withClusterSize,
} from './model/define.ts';
import { describeIdleConditions, modelIdlePing } from './model/idle-ping.ts';
import { tabulateDelay, waitForRandomTimer } from './model/random-timing.ts';
import { DISABLED, unmodelledKey } from './model/unmodelled.ts';

const VERSION = 'Kubernetes v1.37.3';

const healthCheckModel = (values: SettingValues) =>
  modelIdlePing(values['HTTP2_READ_IDLE_TIMEOUT_SECONDS']!, values['HTTP2_PING_TIMEOUT_SECONDS']!);

/**
 * Matches a log line about a lease, either as plain text or with the structured fields that client-go uses
 * since 0.32: `"Failed to renew lease" lock="app/operator"`.
 */
const leaseLine = (event: string): RegExp =>
  new RegExp(String.raw`${event} lease(?:",? ?"?lock"?[=:] ?"| )(?<peer>[^\s":,]+)`, 'i');

/** Matches the log line in which a program prints a leader-election flag at startup. */
const flagLine = (name: string): RegExp => new RegExp(`FLAG: --leader-elect(?:ion)?-${name}="(?<time>\\w+)"`);

/**
 * Models both sides of a lease. The holder renews the lease and steps down at the renew deadline, and other
 * replicas take over when the lease expires.
 */
const plainLeaderElection = defineSystem({
  title: 'Kubernetes leader election',
  version: 'client-go v0.38.0, controller-runtime v0.25.3',
  source: 'tools/leaderelection/leaderelection.go, resourcelock/interface.go; pkg/manager/internal.go',
  verified: 'source',
  protocol: 'lease',
  transport: 'stream',
  crash: {
    who: 'the leader',
    watcher: 'the other replicas, through its lease',
    next: 'another replica takes over',
    needs: 'the API server',
    // A standby acquires the lease in the poll that finds it expired, with an update after its read.
    election: { roundTrips: 1 },
    takes: (detectionTime) => detectionTime(),
  },
  prefixes: ['leader', 'elect', 'election', 'manager', 'controller', 'operator'],
  settings: {
    'lease-duration': durationSetting(
      '15s',
      'Time without a renewal before another replica can acquire the lease.',
      {
        tune: ['10s', '15s', '20s', '30s', '45s', '60s', '90s', '120s'],
        path: ['leader-elect-lease-duration', 'leader-election-lease-duration', 'lease-duration'],
        // A number without a unit is read as seconds. Go's duration flags require a unit, so such a number
        // must belong to a flag that the program defines itself.
        bare: 's',
      },
    ),
    'renew-deadline': durationSetting(
      '10s',
      'How long the leader retries a failed renewal before it steps down.',
      {
        tune: ['5s', '10s', '12s', '20s', '30s', '40s', '60s', '80s'],
        path: ['leader-elect-renew-deadline', 'leader-election-renew-deadline', 'renew-deadline'],
        bare: 's',
      },
    ),
    'retry-period': durationSetting('2s', 'Time between renewals.', {
      path: ['leader-elect-retry-period', 'leader-election-retry-period', 'retry-period'],
      bare: 's',
    }),
  },
  unmodelled: [
    unmodelledKey(
      ['leader-elect', 'leader-election', 'leaderElection.enabled'],
      'Without leader election, no replica takes over',
      { when: ['false'] },
    ),
  ],
  model: (values) => ({
    interval: values['retry-period'],
    deadlineFrom: 'arrival',
    waits: 'fixed-delay',
    use: 'fixed',
    with: {
      // The record of a lease holds whole seconds.
      timeout: Math.max(1000, Math.floor(values['lease-duration'] / 1000) * 1000),
      // A standby polls every 1 to 2.2 retry periods. It sees the last renewal at one poll, counts the lease
      // duration from there, and sees the expiry at another.
      randomDelay: tabulateDelay((luck) => {
        const waitForPoll = () =>
          waitForRandomTimer(values['retry-period'], 2.2 * values['retry-period'], luck());
        return waitForPoll() + waitForPoll();
      }),
    },
    // The renew deadline starts with the next renewal attempt, one retry period after the last renewal.
    holder: {
      interval: values['retry-period'],
      use: 'fixed',
      with: { timeout: values['retry-period'] + values['renew-deadline'] },
    },
  }),
  problem(values) {
    const lease = values['lease-duration'];
    const deadline = values['renew-deadline'];
    const retry = values['retry-period'];
    if (lease <= deadline) return 'lease-duration must be longer than renew-deadline';
    return deadline <= 1.2 * retry ? 'renew-deadline must be longer than 1.2 × retry-period' : undefined;
  },
  // The renew deadline starts with the next renewal attempt, one retry period after the last renewal.
  warning: (values) =>
    values['renew-deadline'] + values['retry-period'] > values['lease-duration']
      ? 'renew-deadline plus retry-period is longer than lease-duration, so the old leader can keep running after a new leader has acquired the lease'
      : undefined,
  inUse: /--leader-elect(?:ion)?\b(?!["']?[=\s,"']+false)|\blease[-_]?duration/i,
  libraries: [
    {
      // kube-vip takes these settings as environment variables.
      used: /\bvip_(?:leaseduration|renewdeadline|retryperiod)\b/,
      names: {
        vip_leaseduration: 'lease-duration',
        vip_renewdeadline: 'renew-deadline',
        vip_retryperiod: 'retry-period',
      },
    },
  ],
  programs: ['kube-scheduler', 'kube-controller-manager', 'cluster-autoscaler', 'controller-runtime'],
  note: 'A false positive is a healthy leader that loses its lease, which depends on renew-deadline. The leader then usually exits, and its pod restarts. In Kubernetes’ own components and controller-runtime, one hung request uses up half of renew-deadline. In other programs, it can use up all of it.',
  file: { name: 'deployment.yaml', format: 'flags' },
  log: logLines({
    suspicion: 'failed to renew lease',
    means: ['A leader gave up its lease', 'Leaders gave up their lease'],
    heartbeats: 'retry-period',
    suspect: [leaseLine('failed to renew')],
    trust: [leaseLine('successfully acquired')],
    // Successful renewals are logged only with --v=5.
    heartbeat: [leaseLine('successfully renewed'), leaseLine('successfully acquired')],
    started: [leaseLine('successfully acquired')],
    inForce: {
      'lease-duration': [flagLine('lease-duration')],
      'renew-deadline': [flagLine('renew-deadline')],
      'retry-period': [flagLine('retry-period')],
    },
  }),
});

/** Kubernetes' own components and controller-runtime give each request half of the renew deadline. */
const leaderElection = withClusterSize({
  ...plainLeaderElection,
  model: (values) => ({
    ...plainLeaderElection.model(values),
    maxRoundTrip: Math.max(1000, values['renew-deadline']! / 2),
  }),
});

const nodes = defineSystem({
  title: 'Kubernetes nodes',
  earlier: 'kubernetes:node-1.31',
  version: VERSION,
  source:
    'nodelifecycle/node_lifecycle_controller.go, config/v1alpha1/defaults.go; kubelet/kubelet.go; component-helpers lease/controller.go',
  verified: 'source',
  protocol: 'lease',
  transport: 'stream',
  crash: { who: 'a node', watcher: 'the node lifecycle controller', next: 'it is marked NotReady' },
  prefixes: ['kube', 'controller', 'manager'],
  settings: {
    'node-monitor-grace-period': durationSetting(
      '50s',
      'Time without a heartbeat before a node is marked NotReady.',
      {
        tune: ['45s', '50s', '60s', '90s', '120s'],
      },
    ),
    'node-monitor-period': durationSetting('5s', 'How often nodes are checked.'),
  },
  unmodelled: [
    unmodelledKey('nodeLeaseDurationSeconds', 'A kubelet sends a heartbeat four times in this period', {
      unless: ['40'],
    }),
  ],
  model: ({ 'node-monitor-grace-period': grace, 'node-monitor-period': period }) => ({
    // A kubelet renews its 40 s lease every 10 to 10.4 s.
    interval: 10_200,
    jitter: 200 / 10_200,
    deadlineFrom: 'arrival',
    waits: 'fixed-delay',
    // The timeout of the kubelet's requests.
    maxRoundTrip: 10_000,
    use: 'fixed',
    // The grace period starts at the check that finds a renewal, so it lasts a whole number of checks.
    with: { timeout: Math.ceil(grace / period) * period, check: period },
  }),
  warning: (values) =>
    values['node-monitor-grace-period'] < 45_000
      ? 'node-monitor-grace-period is shorter than the 45 s that a kubelet needs to replace a dead connection, so one dead connection makes a healthy node NotReady'
      : undefined,
  besides: 'The node’s pods are rescheduled only after their tolerationSeconds, usually five minutes.',
  programs: ['kube-controller-manager'],
  note: 'The model covers the time until the node is marked NotReady. Its pods are evicted 5 minutes later.',
  file: { name: 'kube-controller-manager.yaml', format: 'flags' },
  log: logLines({
    suspicion: 'status is now: NodeNotReady',
    means: ['A node became NotReady', 'Nodes became NotReady'],
    suspect: [
      // This pattern matches a Kubernetes event. Since December 2023, kube-controller-manager logs events
      // only with --v=3 or higher.
      /Node (?<peer>\S+) status is now: NodeNotReady/,
      // RecordNodeStatusChange logs these lines with --v=2. The first pattern matches text and JSON, and the
      // second matches versions before structured logging.
      /Recording status change event message for node".{0,200}?\bstatus(?:=|":)"NodeNotReady"[ ,]"?node(?:=|":)"(?<peer>[^"]+)"/,
      /Recording status change NodeNotReady event message for node (?<peer>\S+)/,
    ],
    trust: [
      /Node (?<peer>\S+) status is now: NodeReady/,
      // The next two patterns match lines that kube-controller-manager logs with --v=2.
      /Node is healthy again, remov\w+ all taints".{0,200}?\bnode(?:=|":(?:\{"name":)?)"(?<peer>[^"]+)"/,
      /Node (?<peer>\S+) is healthy again, removing all taints/,
    ],
    inForce: {
      'node-monitor-grace-period': [/FLAG: --node-monitor-grace-period="(?<time>\w+)"/],
      'node-monitor-period': [/FLAG: --node-monitor-period="(?<time>\w+)"/],
    },
  }),
});

export default {
  ...leaderElection,
  variants: {
    'cert-manager': deriveSystemWithDefaults(
      plainLeaderElection,
      {
        title: 'cert-manager leader election',
        version: 'cert-manager v1.21.4',
        source: 'internal/apis/config/shared/v1alpha1/defaults.go l.30–32',
        programs: ['cert-manager'],
      },
      { 'lease-duration': '60s', 'renew-deadline': '40s', 'retry-period': '15s' },
    ),
    'csi-sidecar': deriveSystemWithDefaults(
      plainLeaderElection,
      {
        title: 'CSI sidecars, leader election',
        version: 'csi-lib-utils v0.25.0',
        source: 'standardflags/flags.go l.55–57',
        programs: [
          'csi-attacher',
          'csi-provisioner',
          'csi-resizer',
          'csi-snapshotter',
          'snapshot-controller',
        ],
      },
      { 'retry-period': '5s' },
    ),
    flux: deriveSystemWithDefaults(
      leaderElection,
      {
        title: 'Flux controllers, leader election',
        version: 'fluxcd/pkg/runtime v0.124.0',
        source: 'leaderelection/leaderelection.go l.88–92',
        programs: ['fluxcd/'],
      },
      { 'lease-duration': '35s', 'renew-deadline': '30s', 'retry-period': '5s' },
    ),
    knative: deriveSystemWithDefaults(
      plainLeaderElection,
      {
        title: 'Knative, leader election',
        version: 'knative/pkg@a8ce7f3',
        source: 'leaderelection/config.go, defaultConfig',
        programs: ['knative.dev/', 'knative-releases/'],
      },
      { 'lease-duration': '60s', 'renew-deadline': '40s', 'retry-period': '10s' },
    ),
    openshift: deriveSystemWithDefaults(
      plainLeaderElection,
      {
        title: 'OpenShift operators, leader election',
        version: 'openshift/library-go@c51f6eb',
        source: 'pkg/config/leaderelection/leaderelection.go, LeaderElectionDefaulting',
        programs: ['openshift/', 'openshift4/', 'openshift-release-dev/'],
      },
      { 'lease-duration': '137s', 'renew-deadline': '107s', 'retry-period': '26s' },
    ),
    node: nodes,
    'node-1.31': deriveSystemWithDefaults(
      nodes,
      {
        title: 'Kubernetes nodes up to 1.31',
        version: 'Kubernetes v1.31.0',
        source: 'nodelifecycle/node_lifecycle_controller.go, config/v1alpha1/defaults.go',
      },
      { 'node-monitor-grace-period': '40s' },
    ),
    liveness: defineSystem({
      title: 'Kubernetes liveness probe',
      version: VERSION,
      source: 'pkg/apis/core/v1/defaults.go SetDefaults_Probe; pkg/kubelet/prober/worker.go',
      verified: 'source',
      protocol: 'probe',
      transport: 'oneshot',
      crash: { who: 'a container', watcher: 'the kubelet', next: 'it restarts', after: 'a hang' },
      besides:
        'These times apply to a hung container. A container that exits is restarted without a probe. Stopping a hung container can add up to terminationGracePeriodSeconds. If a container is restarted during startup, add a startupProbe.',
      inUse: /\blivenessProbe\b/,
      settings: {
        failureThreshold: numberSetting(
          3,
          'Number of consecutive failed probes before the container is restarted.',
          {
            tune: [1, 2, 3, 4, 6, 10],
            path: 'livenessProbe.failureThreshold',
          },
        ),
        timeoutSeconds: secondsSetting('1s', 'Probe timeout. A later response counts as a failure.', {
          tune: ['1s', '2s', '3s', '5s', '10s'],
          path: 'livenessProbe.timeoutSeconds',
        }),
        periodSeconds: secondsSetting('10s', 'Time between probes.', { path: 'livenessProbe.periodSeconds' }),
      },
      unmodelled: [
        unmodelledKey('livenessProbe.enabled', 'Without the probe, a hung container is never restarted', {
          when: DISABLED,
        }),
        unmodelledKey(
          'terminationGracePeriodSeconds',
          'A hung container can take this long to stop before it restarts',
          { unless: ['0', '30'] },
        ),
      ],
      // A probe starts only after the previous probe has ended.
      model: ({ periodSeconds: period, timeoutSeconds: limit, failureThreshold: failures }) => ({
        interval: period,
        deadlineFrom: 'probe',
        waits: 'fixed-rate',
        use: 'fixed',
        with: { timeout: period + (failures - 1) * Math.max(period, limit) + limit, answerTimeout: limit },
      }),
      problem: ({ periodSeconds, timeoutSeconds, failureThreshold }) =>
        Math.min(periodSeconds / 1000, timeoutSeconds / 1000, failureThreshold) < 1
          ? 'periodSeconds, timeoutSeconds and failureThreshold must be at least 1'
          : undefined,
      // The kubelet records these metrics in `doProbe` (pkg/kubelet/prober/worker.go).
      metrics: {
        timeout: 'timeoutSeconds',
        histograms: { prober_probe_duration_seconds: 'responses' },
        labels: { probe_type: 'Liveness' },
        apart: ['container'],
        probes: { counter: 'prober_probe_total', inRow: 'failureThreshold' },
        hidden:
          'The kubelet does not report why a probe failed or how late its response was, so the effect of a longer timeout is unknown.',
      },
    }),
    'client-http2': defineSystem({
      title: 'Kubernetes client-go HTTP/2 health check',
      version: 'apimachinery v0.38.0, golang.org/x/net v0.65.0',
      source: 'pkg/util/net/http.go; http2/transport.go healthCheck',
      verified: 'source',
      protocol: 'probe',
      transport: 'stream',
      crash: { who: 'an API server', watcher: 'the client', next: 'the connection to it is closed' },
      settings: {
        HTTP2_READ_IDLE_TIMEOUT_SECONDS: secondsSetting('30s', 'Idle time before the client sends a ping.'),
        HTTP2_PING_TIMEOUT_SECONDS: secondsSetting(
          '15s',
          'Time to wait for a ping response before closing the connection.',
        ),
      },
      model: healthCheckModel,
      conditions: describeIdleConditions(healthCheckModel),
      limits: 'none',
    }),
  },
} satisfies System;
