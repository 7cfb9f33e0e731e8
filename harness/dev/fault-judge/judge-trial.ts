/**
 * The fault judge holds a trace to the text of its scenario. It gives each message a window in which it must
 * arrive, or says that it must not arrive. The judge is written from docs/reference/faults.md, and shares no
 * code with the faults, the planner or the links: two of those that agree would prove nothing.
 */
import { type Link, linkName } from '../../base/model/cluster.ts';
import { judgeArrival } from './arrivals.ts';
import type { TrialEvidence } from './evidence.ts';
import { expectHeartbeats } from './heartbeat-windows.ts';
import { FaultJudgement } from './judgement.ts';
import { LINK_RULES } from './link-rules.ts';
import { buildLinkTimeline, type LinkStretch } from './link-timeline.ts';
import { buildNodeTimeline, NODE_FAULT_NAMES } from './node-timeline.ts';
import type { RelativeUnits } from './quantities.ts';
import { judgePeriodicSends, judgeSilenceWhileStopped } from './sends.ts';
import { expectTcpMessages } from './tcp-windows.ts';
import { selectLinkTolerances } from './tolerances.ts';
import { readWrittenScenario, type ScenarioText } from './written-scenario.ts';

interface JudgeOptions {
  /** Pass the judgement of earlier trials to pool their counts and random draws. */
  readonly judgement?: FaultJudgement;
  /** The settings of a connection system, and the size of its smallest message. */
  readonly system?: RelativeUnits & { readonly bytes: number };
}

/** @throws if the scenario has a fault for which the judge has no rule */
export function judgeFaultDelivery(
  text: ScenarioText,
  evidence: TrialEvidence,
  { judgement = new FaultJudgement(), system }: JudgeOptions = {},
): FaultJudgement {
  const scenario = readWrittenScenario(text, evidence.nodes, system);
  const unknown = scenario.faults.find(
    ({ name }) => !(name in LINK_RULES) && !NODE_FAULT_NAMES.includes(name),
  );
  if (unknown) throw new Error(`the judge has no rule for the fault ${unknown.name}`);

  const tolerances = selectLinkTolerances(scenario, evidence);
  const nodes = new Map(
    evidence.nodes.map((node) => [node, buildNodeTimeline(node, scenario, evidence, judgement)]),
  );
  // The opposite direction adds its draws and violations when its own messages are judged.
  const buildReverseTimeline = ({ from, to }: Link): LinkStretch[] =>
    buildLinkTimeline({ from: to, to: from }, scenario, evidence, new FaultJudgement());

  for (const { link, messages } of evidence.links) {
    const route = {
      timeline: buildLinkTimeline(link, scenario, evidence, judgement),
      tolerances,
      bytes: system?.bytes ?? scenario.bytes,
      // Toxiproxy's bandwidth toxic credits the next message with the time that it has overslept.
      hasBandwidthCredit: evidence.isLive,
      sender: nodes.get(link.from)!,
      receiver: nodes.get(link.to)!,
      end: scenario.end,
      isProxied: evidence.isProxied ?? false,
    };
    const context = { route, label: linkName(link), showsCopies: evidence.showsCopies, judgement };
    const expected =
      evidence.sender === 'program'
        ? expectTcpMessages(route, buildReverseTimeline(link), messages)
        : expectHeartbeats(route, scenario.transport, messages);
    for (const message of expected) judgeArrival(context, message);
    judgeSilenceWhileStopped(context, messages);
    if (evidence.sender === 'periodic') judgePeriodicSends(context, scenario, messages);
  }
  return judgement;
}
