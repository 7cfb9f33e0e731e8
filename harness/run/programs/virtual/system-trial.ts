/** Runs one trial of a cluster from `defineSystem` in virtual time. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { requireClusterSystem } from '../../../base/subject.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../../catalogue/systems/model/define.ts';
import type { Member, SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import { buildNodeProcesses, listInstallSources } from '../../../catalogue/systems/run/shared/processes.ts';
import { mustLogSuspicion } from '../../../trace/programs/judged-pairs.ts';
import { createRequesterWithTimeout } from '../real/ask.ts';
import { SystemJournals } from '../system-journals.ts';
import { DEFAULT_SETTLE_MS, FIND_LEADER_TIMEOUT_MS, FORM_CLUSTER_TIMEOUT_MS } from '../system-processes.ts';
import type { VirtualTrialOutcome } from './channel.ts';
import { VirtualCluster } from './cluster.ts';
import type { ProgramSimulation } from './simulation.ts';
import { SystemDriver } from './system-driver.ts';
import { VirtualSystemNode } from './system-node.ts';

export async function runVirtualSystemTrial(simulation: ProgramSimulation): Promise<VirtualTrialOutcome> {
  const { plan, folder } = simulation;
  const machines = plan.nodes.map(({ id }) => simulation.addMachine(id));
  const members = machines.map(({ host: { name, address } }, i): Member => {
    return { number: i + 1, name, address, folder: join(folder, name) };
  });
  const driver = new SystemDriver(simulation);
  const configuration = requireClusterSystem(plan.pattern);
  const system = await driver.loadSystem(configuration.file ?? configuration.name);
  const run = system.run!;
  for (const notice of listOmissions(system)) driver.warn(notice);
  const values = { ...getDefaultSettingValues(system), ...configuration.params } as SettingValues;
  const journals = new SystemJournals(system, members, folder, (event) =>
    simulation.observer.recordNodeEvent(event),
  );
  const nodes = members.map((member, i) => {
    const listProcesses = () => driver.call(() => buildNodeProcesses(system, member, members, values));
    const node = new VirtualSystemNode({
      member,
      machine: machines[i]!,
      simulation,
      journals,
      listProcesses,
    });
    simulation.defer(() => {
      node.close();
      rmSync(member.folder, { recursive: true, force: true });
    });
    return node;
  });

  await Promise.all(nodes.map((node) => node.start()));
  await driver.call(() => run.form?.(members, values, createRequesterWithTimeout(FORM_CLUSTER_TIMEOUT_MS)));
  await simulation.sleep((run.settle ?? DEFAULT_SETTLE_MS) + (plan.headStart ?? 0));
  if (run.client && journals.leader === undefined) {
    const leader = await askForLeader(driver, run.client, members);
    if (leader) journals.leads(leader.number);
  }

  const servers = members.filter((_, i) => nodes[i]!.acceptsPeers);
  const soleServer = run.judges !== 'all' && servers.length === 1 ? servers[0]!.number : undefined;
  journals.begin(simulation.begin(), soleServer);
  for (const node of nodes) node.go();
  const nodesByName = new Map(nodes.map((node) => [node.machine.host.name, node]));
  const findLeader = () => members.find(({ number }) => number === journals.leader)?.name;
  await simulation.injectFaults(new VirtualCluster(simulation, nodesByName, findLeader));

  // A system that logs no suspicion despite crashes probably has wrong log patterns.
  if (mustLogSuspicion(plan) && journals.silence) throw journals.silence;
  return { how: 'complete' };
}

/** Describes the parts of a definition that only a live run uses. Planning refuses checks that need them. */
function listOmissions(system: System): string[] {
  const omissions: string[] = [];
  if (system.run!.client)
    omissions.push(
      'the system’s `client` made no writes, so write downtime and lost writes were not measured',
    );
  const programs = listInstallSources(system).map(({ program, version }) => `${program} ${version}`);
  if (programs.length > 0)
    omissions.push(
      `the system’s \`install\` (${programs.join(', ')}) was left out, and its nodes ran on flatline’s Node.js`,
    );
  return omissions;
}

/** Returns the node to which a client would write, or undefined if the client finds none. */
async function askForLeader(
  driver: SystemDriver,
  client: SystemClient,
  members: readonly Member[],
): Promise<Member | undefined> {
  const endpoint = await driver
    .call(() => client.find(members, createRequesterWithTimeout(FIND_LEADER_TIMEOUT_MS)))
    .catch(() => undefined);
  return members.find(({ address }) => address === endpoint?.address);
}
