import { Command } from '@commander-js/extra-typings';
import type { Terminal } from '../terminal.ts';
import { exportCommand } from './export.ts';
import { generateCommand } from './generate.ts';
import { importCommand } from './import.ts';
import { infoCommand } from './info.ts';
import { recordCommand } from './record.ts';
import { sendCommand } from './send.ts';

const HELP = `
You may already have a log that can be imported as a trace:
  Import JVM pauses that were logged with -Xlog:gc* or -Xlog:safepoint:
    flatline trace import gc.log --interval 1s
  Import the heartbeats of Kubernetes nodes:
    kubectl get lease -n kube-node-lease -w -o json > leases.json
    flatline trace import leases.json`;

export function traceCommand(terminal: Terminal) {
  const trace = new Command('trace');
  const commands = [
    importCommand(terminal),
    infoCommand(terminal),
    exportCommand(terminal),
    generateCommand(terminal),
    recordCommand(terminal),
    sendCommand(terminal),
  ];
  for (const command of commands) trace.addCommand(command as never);
  trace.addHelpText('after', HELP);
  return trace;
}
