/**
 * Reads the exports `heartbeat` and `message`, which a built-in server sends. A file may use such common names
 * for its own purposes, so an export that does not fit gets a warning, and no error.
 */
import type { ESTree } from 'rolldown/utils';
import type { Ms } from '../../../base/model/cluster.ts';
import type { PeerProtocol } from '../../../base/model/connection.ts';
import { isIdentifier, listSyntaxNodes, mentionsName } from '../../../base/util/loading/syntax.ts';
import { parseDuration } from '../../../base/util/units.ts';
import { parseFunctionSource } from './context-use.ts';
import { type ConnectionFileSlip, MAX_LIKELY_SECONDS } from './slips.ts';

type Exports = Readonly<Record<string, unknown>>;

interface ServerMessages {
  readonly protocol: Pick<PeerProtocol, 'heartbeatInterval' | 'hasHiddenHeartbeat' | 'hasMessage'>;
  readonly slips: readonly ConnectionFileSlip[];
}

export function readServerMessages(exports: Exports): ServerMessages {
  const slips: ConnectionFileSlip[] = [];
  const accept = (name: string, isValid: boolean, form: string): boolean => {
    if (exports['server'] !== undefined || exports[name] === undefined) return false;
    const isOwn = passesOn(exports['client'], name);
    if (isValid && !isOwn) return true;
    const reason = isOwn ? 'client() uses it as its own' : `it is not ${form}`;
    slips.push({
      message: `the built-in server does not send the export "${name}", because ${reason}`,
      settings: [],
    });
    return false;
  };
  const interval = readInterval(exports['heartbeat']);
  const hasHeartbeat = accept(
    'heartbeat',
    interval !== undefined,
    "of the form { message: 'ping', interval: '30s' }",
  );
  const hasMessage = accept('message', isSendable(exports['message']), 'a string, bytes or an object');
  return {
    protocol: {
      ...(hasHeartbeat && { heartbeatInterval: interval! }),
      ...(hasHeartbeat && isHiddenFromPages(exports['heartbeat']) && { hasHiddenHeartbeat: true }),
      ...(hasMessage && { hasMessage }),
    },
    slips,
  };
}

/** Returns undefined unless the whole export is valid. */
function readInterval(heartbeat: unknown): Ms | undefined {
  const { interval, message = '', ...others } = Object(heartbeat) as Exports;
  if (!isSendable(message) || Object.keys(others).length > 0) return undefined;
  if (typeof interval === 'number' && interval <= MAX_LIKELY_SECONDS) return undefined;
  const time = typeof interval === 'string' ? parseDuration(interval) : interval;
  return typeof time === 'number' && Number.isFinite(time) && time > 0 ? time : undefined;
}

function isSendable(message: unknown): boolean {
  return typeof message === 'string' || (typeof message === 'object' && message !== null);
}

/** Whether a client hands an export to its library, as in `useWebSocket(url, { heartbeat })`. */
function passesOn(client: unknown, name: string): boolean {
  if (typeof client !== 'function') return false;
  const nodes = listSyntaxNodes(parseFunctionSource(String(client)));
  const bindings = nodes.flatMap((node): ESTree.Node[] => {
    if (node.type === 'VariableDeclarator' || node.type === 'FunctionDeclaration')
      return [node.id!, ...('params' in node ? node.params : [])];
    return 'params' in node ? node.params : [];
  });
  const passed = nodes.flatMap((node): ESTree.Node[] => {
    if (node.type === 'Property') return [node.value];
    if (node.type === 'MemberExpression') return [node.object];
    if (node.type === 'SpreadElement') return [node.argument];
    return 'arguments' in node ? node.arguments : [];
  });
  return (
    passed.some((node) => isIdentifier(node, name)) && !bindings.some((node) => mentionsName(node, name))
  );
}

function isHiddenFromPages(heartbeat: unknown): boolean {
  const { message } = heartbeat as { message?: unknown };
  return message === undefined || (typeof message === 'string' && /^(?::.*\r?\n)+\r?\n$/.test(message));
}
