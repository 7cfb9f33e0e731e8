/**
 * Repeats the main experiment of the Lifeguard paper: some of 128 nodes repeatedly stop handling messages.
 * Only declarations that one of the other, healthy nodes is dead count as false positives.
 */
import type { FaultInput } from '../../../run/scenario/schema.ts';
import { listChangesToState } from '../../pattern-trials.ts';
import { type ProtocolExperimentOptions, simulateProtocolTrials } from './measure.ts';

/** The totals that one SWIM variant produced in the Lifeguard experiment. */
export interface LifeguardVariantResult {
  readonly name: string;
  /** The number of times that any node declared a healthy node dead. */
  readonly falsePositives: number;
  /** The number of false positives whose observer was a healthy node. */
  readonly atHealthyNodes: number;
  readonly messages: number;
  /**
   * The paper's results, as percentages of plain SWIM: false positives at all nodes, false positives at
   * healthy nodes, and messages.
   */
  readonly published: readonly [all: number, healthy: number, messages: number];
}

const NODES = 128;

const VARIANTS = [
  { name: 'SWIM', uses: [], published: [100, 100, 100] },
  { name: 'with probeByHealth', uses: ['probeByHealth'], published: [67.72, 32.88, 98.46] },
  { name: 'with suspicionByHealth', uses: ['suspicionByHealth'], published: [3, 6.71, 111.31] },
  { name: 'with buddy', uses: ['buddy'], published: [94.08, 44.57, 100.07] },
  {
    name: 'with all three',
    uses: ['probeByHealth', 'suspicionByHealth', 'buddy'],
    published: [1.53, 1.89, 110.59],
  },
] as const;

/**
 * The parameter grid of the Lifeguard experiment: how many nodes stop handling messages, for how many
 * seconds, and how many seconds they run normally in between.
 */
export const BLOCKED_NODE_PARAMETERS = {
  nodes: [8, 32],
  for: [16.384, 32.768],
  between: [0.064, 4.096],
} as const;

/**
 * Builds the faults that imitate a blocked node of the Lifeguard paper. There, a node blocks when it sends or
 * receives a message, while its timers keep running. Here, the node's messages are first held back for 1 s,
 * so that it sends one more ping. Then the whole node stalls.
 */
function buildBlockingFaults(length: number, between: number): FaultInput[] {
  const every = `${length + between}s`;
  return [
    { fault: 'partition', kind: 'hold', from: 'blocked', to: 'all', at: '0s', every, for: '1s' },
    { fault: 'stall', node: 'blocked', at: '1s', every, for: `${length - 1}s` },
  ];
}

export async function runLifeguardExperiment(
  options: ProtocolExperimentOptions,
): Promise<LifeguardVariantResult[]> {
  const results: LifeguardVariantResult[] = [];
  for (const { name, uses, published } of VARIANTS) {
    const parts = ['probeByHealth', 'suspicionByHealth', 'buddy'] as const;
    const params = parts.map((part) => `${part}=${(uses as readonly string[]).includes(part)}`);
    const totals = { falsePositives: 0, atHealthyNodes: 0, messages: 0 };
    for (const count of BLOCKED_NODE_PARAMETERS.nodes)
      for (const length of BLOCKED_NODE_PARAMETERS.for)
        for (const between of BLOCKED_NODE_PARAMETERS.between) {
          const blocked = Array.from({ length: count }, (_, i) => `n${i + 1}`);
          const setup = {
            name: `blocked-${count}-${length}-${between}`,
            nodes: NODES,
            pattern: `swim:suspicion=5,${params.join(',')}`,
            trials: 2,
            scenario: {
              groups: { blocked },
              simulated: { delay: '1ms', lag: '0ms' },
              warmup: '15s',
              phases: [{ name: 'all', for: '2m', faults: buildBlockingFaults(length, between) }],
            },
          };
          for await (const trial of simulateProtocolTrials(setup, options)) {
            const falsePositives = listChangesToState('dead', trial).filter(
              ({ peer }) => !blocked.includes(peer),
            );
            totals.falsePositives += falsePositives.length;
            totals.atHealthyNodes += falsePositives.filter(
              ({ observer }) => !blocked.includes(observer),
            ).length;
            for (const { messages } of Object.values(trial.traffic)) totals.messages += messages;
          }
        }
    results.push({ name, ...totals, published });
  }
  return results;
}
