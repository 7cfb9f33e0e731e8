/**
 * The program of one side, which runs unchanged on Linux and in virtual time. Its arguments are the group,
 * the side, the address of the server, and the value of `Date.now()` at second 0.
 */
import { PROBE_GROUPS } from './groups.ts';
import { ignore, ProbeEnd, type ProbeSide } from './probe-end.ts';

const FIRST_PORT = 7000;
const START_SECONDS = { server: 0, client: 1 };
const HOUR_MS = 3_600_000;

const [group, side, host, startText] = process.argv.slice(2) as [string, ProbeSide, string, string];
const startedAt = Number(startText);
if (Date.now() > startedAt) throw new Error('the process started too late, because the machine is busy');

for (const [index, [name, probe]] of Object.entries(PROBE_GROUPS[group]!.probes).entries()) {
  const end = new ProbeEnd({ name, side, host, port: FIRST_PORT + index, startedAt });
  end.at(START_SECONDS[side], () => probe[side]?.(end));
}
// An exit would close the sockets that the other side is watching.
setInterval(ignore, HOUR_MS);
