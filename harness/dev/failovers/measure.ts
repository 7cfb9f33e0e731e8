/** Installs a system, and describes its remaining failover trials to the scheduler. */
import { execaNode } from 'execa';
import type { Ms } from '../../base/model/cluster.ts';
import { hashJson } from '../../base/util/hash.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type System } from '../../catalogue/systems/model/define.ts';
import { buildFirstNodeProcesses } from '../../catalogue/systems/run/shared/processes.ts';
import { REAL_SYSTEM_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { findOrInstallPrograms, listRequiredPrograms } from '../../run/programs/real/install.ts';
import { DEFAULT_SETTLE_MS } from '../../run/programs/system-processes.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import { PUBLISHED_RESULTS_SEED } from '../scripts.ts';
import type { FailoverTrialResult, SystemFailoverResults } from './data.ts';
import { FAILOVER_FAULT_KINDS, FAILOVER_PACE_MS, HEAVY_SYSTEM_NAMES } from './products.ts';
import { buildScenarioWithFaultKinds, planRemainingTrials, readFailoverScenarioText } from './scenario.ts';
import type { SystemWork } from './schedule.ts';
import type { FailoverTrialMessage, FailoverTrialOutcome, FailoverTrialRequest } from './trial-process.ts';

/** The time to start a cluster, read the writes back and score the trial. Judgement calls. */
const TRIAL_OVERHEAD_MS = { light: 20_000, heavy: 45_000 };

export interface MeasureFailoversOptions {
  readonly stop: AbortSignal;
  readonly log: (line: string) => void;
  /** Called after each trial that counts. */
  readonly save: (results: SystemFailoverResults) => void;
}

/**
 * Installs the programs of a system, and returns the trials that it still needs.
 * @param previous earlier results, which are kept unless the program versions or the setup changed
 */
export async function prepareSystemWork(
  name: string,
  previous: SystemFailoverResults | undefined,
  { stop, log, save }: MeasureFailoversOptions,
): Promise<SystemWork<FailoverTrialOutcome>> {
  const system = systems[name]!;
  const provisioned = await findOrInstallPrograms(listRequiredPrograms(system), log, stop);
  const about = {
    system: name,
    programs: provisioned.map(({ program, version }) => [program, version].filter(Boolean).join(' ')),
    setup: hashSetup(system),
  };
  const isSame = previous && hashJson({ ...about, trials: previous.trials }) === hashJson(previous);
  if (previous && !isSame)
    log(`${name}: its programs or its setup changed, so it is measured from the start`);
  const trials: FailoverTrialResult[] = isSame ? [...previous.trials] : [];
  const isHeavy = HEAVY_SYSTEM_NAMES.includes(name);
  const overhead = TRIAL_OVERHEAD_MS[isHeavy ? 'heavy' : 'light'] + (system.run!.settle ?? DEFAULT_SETTLE_MS);
  const lengths = await listPlannedLengths(name);
  return {
    name,
    isHeavy,
    mustRunAlone: trials.some(({ alone }) => alone),
    estimateTrials: () =>
      planRemainingTrials(name, trials).map(({ length }) => lengths[length - 1]! + overhead),
    runTrial(signal, onMeasuring) {
      const kinds = planRemainingTrials(name, trials)[0]!;
      log(`${name}: trial ${trials.length + 1} (${kinds.join(', ')})`);
      const request: FailoverTrialRequest = {
        system: name,
        scenario: buildScenarioWithFaultKinds(kinds),
        seed: PUBLISHED_RESULTS_SEED + trials.length,
      };
      return runTrialProcess(request, signal, onMeasuring, log);
    },
    save(outcome, { peakLoad, mustRunAlone }) {
      trials.push({ ...outcome, peakLoad, ...(mustRunAlone && { alone: true }) });
      save({ ...about, trials });
    },
  };
}

/** Hashes the scenario, the pace and how the system is started, so that stale results can be recognized. */
function hashSetup(system: System): string {
  const processes = buildFirstNodeProcesses(system, getDefaultSettingValues(system));
  return hashJson([readFailoverScenarioText(), FAILOVER_PACE_MS, system.run!.members, processes]).slice(0, 8);
}

/** Returns the length of a trial with one fault, two faults and so on, as stretched for the system. */
function listPlannedLengths(system: string): Promise<Ms[]> {
  return Promise.all(
    FAILOVER_FAULT_KINDS.map(async (_, i) => {
      const scenario = buildScenarioWithFaultKinds(FAILOVER_FAULT_KINDS.slice(0, i + 1));
      const planned = await loadScenario(scenario, REAL_SYSTEM_CAPABILITIES, {
        systems: { written: [system], folder: '.', where: 'npm run failovers' },
      });
      return planned.planOf(0).end;
    }),
  );
}

async function runTrialProcess(
  request: FailoverTrialRequest,
  stop: AbortSignal,
  onMeasuring: (isMeasuring: boolean) => void,
  log: MeasureFailoversOptions['log'],
): Promise<FailoverTrialOutcome> {
  const child = execaNode(new URL('trial-process.ts', import.meta.url), {
    ipcInput: request as never,
    cancelSignal: stop,
    gracefulCancel: true,
    stderr: 'inherit',
    reject: false,
    // Ctrl-C then reaches only this process, which stops the child.
    detached: true,
  });
  for await (const message of child.getEachMessage() as AsyncIterable<FailoverTrialMessage>) {
    if (message.kind === 'measuring') onMeasuring(message.isMeasuring);
    else if (message.kind === 'failed') throw new Error(message.reason);
    else {
      log(`${request.system}: the logs are in ${message.folder}`);
      return message.outcome;
    }
  }
  const { signal, exitCode } = await child;
  throw new Error(`the trial’s process exited unexpectedly (${signal ?? `exit code ${exitCode}`})`);
}
