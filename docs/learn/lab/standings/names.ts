/** Display names of the networks and detectors on the standings page. */
import titles from './titles.json' with { type: 'json' };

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

/** The display names of the detectors, grouped by how the detectors work. `npm run standings` writes them. */
export const DETECTOR_TITLES_BY_APPROACH: Readonly<Record<string, Readonly<Record<string, string>>>> = titles;

export const STANDINGS_DETECTOR_TITLES: Readonly<Record<string, string>> = Object.assign(
  {},
  ...Object.values(DETECTOR_TITLES_BY_APPROACH),
);
