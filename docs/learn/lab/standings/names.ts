/** Display names of the networks and detectors on the standings page. */

/**
 * The title and description of each network, keyed by the model name of `flatline trace generate --model`.
 */
export const STANDINGS_NETWORK_LABELS: Readonly<
  Record<string, { readonly title: string; readonly text: string }>
> = {
  datacenter: {
    title: 'Data center',
    text: 'A quiet data center: one heartbeat in 10,000 is lost, and nothing else happens.',
  },
  wifi: {
    title: 'Wi-Fi',
    text: 'Delays vary widely, 2% of heartbeats are lost, and every ten minutes the signal is gone for about a second.',
  },
  bursts: {
    title: 'WAN with bursts',
    text: 'Every twelve minutes, everything is lost for about three seconds, as measured between Japan and Switzerland in 2004.',
  },
  gc: {
    title: 'Garbage collection',
    text: 'The network is quiet, but every five minutes the sender pauses: mostly for less than a second, sometimes for several.',
  },
  satellite: {
    title: 'Satellite',
    text: 'A third of a second is lost every 15 seconds, at handovers. Every ten minutes, something blocks the view for about two seconds.',
  },
  outages: {
    title: 'Outages',
    text: 'The network is quiet, but every six hours it is down for about half a minute.',
  },
};

/** The display names of the detectors, grouped by how the detectors work. */
export const DETECTOR_TITLES_BY_APPROACH: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'wait a fixed time': {
    fixed: 'fixed timeout',
    missed: 'missed heartbeats',
    'pull-score': 'Mu’s pull score',
    increasing: 'growing timeout',
  },
  'predict the next heartbeat': {
    'nfd-s': 'Chen NFD-S',
    'nfd-u': 'Chen NFD-U',
    chen: 'Chen NFD-E',
    'two-window': '2W-FD',
    kappa: 'κ accrual',
    sfd: 'SFD, self-tuning',
    bertier: 'Bertier',
  },
  'learn the gap distribution': {
    phi: 'φ accrual, tuned',
    'phi as published': 'φ accrual, as published',
    akka: 'Akka’s φ accrual',
    hazelcast: 'Hazelcast’s φ accrual',
    cassandra: 'Cassandra’s φ',
    exponential: 'exponential accrual',
    weibull: 'Weibull accrual',
    satzger: 'Satzger',
    aten: 'RabbitMQ’s aten',
    quantile: 'quantile of gaps',
    rto: 'TCP retransmission',
    ewma: 'moving average',
    'control-chart': 'control chart',
  },
};

export const STANDINGS_DETECTOR_TITLES: Readonly<Record<string, string>> = Object.assign(
  {},
  ...Object.values(DETECTOR_TITLES_BY_APPROACH),
);
