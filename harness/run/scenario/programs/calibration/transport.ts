/**
 * Finds out whether the connection of a system is an event stream. That is tried only if the ends do not connect
 * otherwise, because a stream beside a WebSocket would hide the loss of that WebSocket.
 */

import type { ConnectionSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { ConnectionSetup } from '../../../../base/model/connection.ts';
import { requireConnectionSystem } from '../../../../base/subject.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { VirtualTrialPool } from '../../../programs/virtual/pool.ts';
import { calibrate } from './calibrate.ts';
import { limitCalibrationTime } from './time-limit.ts';
import type { PlanCalibrationTrial } from './trials.ts';

type Ends = Required<Pick<ConnectionSystemConfiguration, 'setup' | 'watchers'>>;
type ConnectionTest = (setup: ConnectionSetup) => Promise<boolean>;

const PROBE = { name: 'calibration', warmup: '1ms', duration: '1ms', stretch: false, trials: 1 } as const;

export async function calibrateWithTransport(
  system: ConnectionSystemConfiguration,
  plan: PlanCalibrationTrial,
): Promise<Ends> {
  const asDescribed = async (): Promise<Ends> => ({
    setup: await calibrate(system, plan),
    watchers: system.watchers,
  });
  const { builtInPeer, observed, questions } = system.setup!;
  if (!builtInPeer && !observed && questions!.mayNotReport.length === 0) return asDescribed();
  // With nothing to measure, a calibration does not fail if the ends do not connect.
  if (!builtInPeer && !questions!.lacksSettings)
    return (await calibrateIfStream(system, plan)) ?? asDescribed();
  try {
    return await asDescribed();
  } catch (error) {
    const ends = error instanceof FlatlineError && (await calibrateIfStream(system, plan));
    if (!ends) throw error;
    return ends;
  }
}

async function calibrateIfStream(
  system: ConnectionSystemConfiguration,
  plan: PlanCalibrationTrial,
): Promise<Ends | undefined> {
  const ends = await limitCalibrationTime(system, async (stop) => {
    let pool: VirtualTrialPool | undefined;
    const connects: ConnectionTest = async (setup) => {
      try {
        const planned = await plan(PROBE);
        pool ??= await VirtualTrialPool.open({ jobs: 1, stop });
        const pattern = { ...requireConnectionSystem(planned.pattern), setup };
        const { log } = await pool.simulateWithMessages({ ...planned, pattern });
        // A client may call up() after any answer.
        return (
          setup.builtInPeer !== 'server' ||
          log.events.some((event) => event.kind === 'up' && event.node === 'server')
        );
      } catch (error) {
        if (error instanceof FlatlineError) return false;
        throw error;
      }
    };
    try {
      return await findStreamEnds(system, connects);
    } finally {
      await pool?.close();
    }
  });
  if (!ends) return undefined;
  const { watchers } = ends;
  const setup = await calibrate({ ...system, ...ends }, async (scenario) => {
    const planned = await plan(scenario);
    return { ...planned, pattern: { ...requireConnectionSystem(planned.pattern), watchers } };
  });
  return { setup, watchers };
}

/** The server of a stream hears nothing from its client, so it watches only if the file says so, or it calls `up()`. */
async function findStreamEnds(
  { setup: described, watchers }: ConnectionSystemConfiguration,
  connects: ConnectionTest,
): Promise<Ends | undefined> {
  const { questions, observed = [], ...given } = described!;
  const { mayNotReport, serverMayNotWatch } = questions!;
  const unreported = [...observed, ...mayNotReport];
  const stream = { ...given, transport: 'event-stream' } as const;
  if (await connects({ ...given, observed: unreported })) return undefined;
  if (!(await connects({ ...stream, observed: unreported }))) return undefined;

  const serverWatches =
    !serverMayNotWatch ||
    (mayNotReport.includes('server') && (await connects({ ...stream, observed: withoutServer(unreported) })));
  if (serverWatches) return { watchers, setup: { ...described, ...stream } };
  return {
    watchers: withoutServer(watchers),
    setup: {
      ...stream,
      ...(observed.includes('client') && { observed: ['client'] }),
      questions: { ...questions!, mayNotReport: withoutServer(mayNotReport) },
    },
  };
}

function withoutServer(ends: Ends['watchers']): Ends['watchers'] {
  return ends.filter((end) => end !== 'server');
}
