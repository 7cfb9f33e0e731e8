import { expect, test } from 'vitest';
import { classifyContextUse } from './context-use.ts';

test.each([
  ['() => connect()', 'never'],
  ['async function client() { setUp("up"); }', 'never'],
  ['function client({ host, port }) { connect(host, port); }', 'never'],
  ['({ host, port, up, down }) => connect(host, port)', 'never'],
  ['(context) => connect(context.host, context.port)', 'never'],
  ['async client({ port, up /* unused */ }) { log("up"); }', 'never'],
  ['(context) => { start(context); /* Set up the feed. */ }', 'unknown'],
  ['(context) => context["up"](import.meta.url)', 'mentions'],
  ['context => connect(context.port)', 'never'],
  ['({ up, down }) => connect(up, down)', 'mentions'],
  ['({ up: onOpen }) => connect(onOpen)', 'mentions'],
  ['(context) => socket.on("open", () => context.up(socket))', 'mentions'],
  ['(context, settings) => watch(context, settings)', 'unknown'],
  ['({ port, ...reporters }) => watch(reporters)', 'unknown'],
  ['({ [name]: report }) => report()', 'unknown'],
  ['(...values) => watch(...values)', 'unknown'],
  ['function () { watch(arguments[0]); }', 'unknown'],
  ['function () { [native code] }', 'unknown'],
  ['($) => watch($)', 'unknown'],
  ['(/* context */ context) => watch(context)', 'unknown'],
])('%s: %s', (source, expected) => {
  expect(classifyContextUse(source, 'up')).toBe(expected);
});

test.each([
  ['({ offer }) => offer({ connect })', 'never', 'never', 'mentions'],
  ['(context) => context.offer({ connect })', 'never', 'never', 'mentions'],
  ['(context) => signal(context, { type: "offer" })', 'unknown', 'unknown', 'unknown'],
  ['(context) => context.up(connect(context.port))', 'mentions', 'mentions', 'never'],
])('%s: up %s, port %s, offer %s', (source, ...expected) => {
  const members = ['up', 'port', 'offer'] as const;
  expect(members.map((member) => classifyContextUse(source, member))).toEqual(expected);
});
