/** Runs an external program as a detector. docs/reference/plugins.md describes the protocol. */
import { accessSync, constants } from 'node:fs';
import * as z from 'zod';
import type { DeadlineSearchContext } from '../../base/detector.ts';
import {
  type Detector,
  type DetectorContext,
  type DetectorDefinition,
  defineDetector,
} from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { cleanProgramOutput } from '../../base/secrets/clean-text.ts';
import { memoize } from '../../base/stats/memoize.ts';
import type { UpcomingHeartbeats } from '../../base/upcoming-heartbeats.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatKeyPath, formatSchemaIssue } from '../../base/util/problems.ts';
import { smokeTestDetector } from '../loading/create.ts';
import { type LevelPeer, LevelProgram } from './level-program.ts';
import { inferProgramParams, programDescriptionSchema, readProgramGrid } from './program-description.ts';
import { INFINITE_LEVEL_FIX, InfiniteLevelError, ProgramResponseError } from './program-errors.ts';
import { SyncProgramPipe } from './program-pipe.ts';
import { createReadAheadDetector } from './read-ahead.ts';

type Params = Record<string, unknown>;

const DESCRIPTION_REQUEST = JSON.stringify({ flatline: 1 });
const emptyResponse = z.object({});
const deadlineResponse = z.object({ deadline: z.number().nullable() });
const suspicionResponse = z.object({ suspicion: z.number() });

/** Starts an external program and wraps it as a detector definition. */
export function startDetectorProgram(file: string): DetectorDefinition {
  requireExecutable(file);
  const definition = defineProgramDetector(new RunningProgram(file));
  if (!definition.hasDefaultGrid) return definition;
  const getGrid = memoize((interval: Ms) => keepAcceptedGridValues(definition, interval));
  return { ...definition, grid: ({ interval }) => getGrid(interval) };
}

/**
 * Removes the values that a program rejects from its grid. A program has no schema that limits its default
 * grid, so each value is tried on a few heartbeats.
 */
function keepAcceptedGridValues(definition: DetectorDefinition, interval: Ms): Record<string, unknown[]> {
  const defaults = definition.params.parse({});
  const isAccepted = (params: Params): boolean => {
    try {
      smokeTestDetector(definition, params, interval);
      return true;
    } catch {
      return false;
    }
  };
  return Object.fromEntries(
    Object.entries(definition.grid({ interval })).map(([param, values = []]) => [
      param,
      values.filter((value) => value === defaults[param] || isAccepted({ ...defaults, [param]: value })),
    ]),
  );
}

function defineProgramDetector(program: RunningProgram): DetectorDefinition {
  const description = parseResponse(
    DESCRIPTION_REQUEST,
    program.current.description,
    programDescriptionSchema,
  );
  const { name, title = name, rule, cite, threshold, memory } = description;
  const grid = readProgramGrid(description);
  const common = {
    name,
    title,
    rule,
    cite,
    params: inferProgramParams(description, program.current.description),
    ...(description.grid && { grid: () => grid }),
    ...(memory !== undefined && { memory: () => memory }),
  };
  if (threshold === undefined) {
    return defineDetector({
      ...common,
      create: (params, context) => createDeadlinePeer(program.addPeer(params, context)),
    });
  }
  const getThreshold = (params: Params): number =>
    typeof threshold === 'number' ? threshold : (params[threshold] as number);
  const levelProgram = new LevelProgram(() => program.restart());
  const definition = defineDetector({
    ...common,
    threshold: getThreshold,
    create: (params, context: DeadlineSearchContext) =>
      levelProgram.createDetector(
        getThreshold(params),
        () => createLevelPeer(program.addPeer(params, context)),
        context.onSearchStep,
      ),
  });
  return { ...definition, isPolled: true };
}

/** One peer of a program, and the process that knows it. */
interface ProgramPeer {
  readonly owner: ProgramProcess;
  readonly peer: number;
}

function createDeadlinePeer({ owner, peer }: ProgramPeer): Detector {
  const askDeadlines = (requests: readonly string[]): Ms[] =>
    owner.askAll(
      requests,
      // JSON cannot represent Infinity, so a null deadline means that the peer is never suspected.
      (request, response) =>
        parseResponse(request, response, deadlineResponse).deadline ?? Number.POSITIVE_INFINITY,
    );
  return createReadAheadDetector(
    (at, seq, sentAt) => askDeadlines([formatHeartbeatRequest(peer, at, seq, sentAt)])[0]!,
    ({ at, seq, sentAt, from, to }: UpcomingHeartbeats) => {
      const requests: string[] = [];
      for (let row = from; row < to; row++)
        requests.push(formatHeartbeatRequest(peer, at[row]!, seq[row]!, sentAt[row]!));
      return askDeadlines(requests);
    },
  );
}

function createLevelPeer({ owner, peer }: ProgramPeer): LevelPeer {
  return (steps) => {
    const requests = steps.map((step) =>
      'now' in step
        ? `{"peer":${peer},"now":${step.now}}`
        : formatHeartbeatRequest(peer, step.at, step.seq, step.sentAt),
    );
    const levels: number[] = [];
    owner.askAll(requests, (request, response, index) => {
      if ('now' in steps[index]!) levels.push(parseResponse(request, response, suspicionResponse).suspicion);
      else if (response !== '{}') parseResponse(request, response, emptyResponse);
    });
    return levels;
  };
}

function formatHeartbeatRequest(peer: number, at: Ms, seq: number, sentAt: Ms): string {
  return `{"peer":${peer},"at":${at},"seq":${seq},"sentAt":${sentAt}}`;
}

function requireExecutable(file: string): void {
  try {
    accessSync(file, constants.X_OK);
  } catch {
    throw new FlatlineError('invalid-file', `${file} is not executable`, {
      where: file,
      fix: `run chmod +x ${quoteShellArgument(file)}, and start the file with a shebang line (#!)`,
    });
  }
}

/**
 * The most peers of one process of a detector program. The protocol cannot remove a peer, and a fit creates
 * hundreds of thousands. Later peers therefore go to a new process. A judgement call: this many windows of
 * 1,000 gaps take a few hundred MB at most.
 */
const MAX_PEERS_PER_PROCESS = 10_000;

/**
 * One process of a detector program. Each of its peers holds a reference, which keeps the process running.
 */
class ProgramProcess {
  readonly pipe: SyncProgramPipe;
  /** The program's description of itself, as JSON: its response to the first request. */
  readonly description: string;
  peers = 0;

  constructor(file: string) {
    this.pipe = new SyncProgramPipe(file);
    unusedProcesses.register(this, this.pipe);
    this.description = this.askAll([DESCRIPTION_REQUEST], (_, response) => response)[0]!;
  }

  /** Throws the error of the first request that fails, as if each had waited for the one before. */
  askAll<T>(
    requests: readonly string[],
    parse: (request: string, response: string, index: number) => T,
  ): T[] {
    const { responses, failure } = this.pipe.askAll(requests);
    const parsed = responses.map((response, index) => parse(requests[index]!, response, index));
    if (failure) throw failure;
    return parsed;
  }
}

/** Stops a process after the last of its peers has been garbage-collected. */
const unusedProcesses = new FinalizationRegistry<SyncProgramPipe>((pipe) => pipe.close());

class RunningProgram {
  /** The process that gets the next peer. */
  current: ProgramProcess;
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
    this.current = new ProgramProcess(file);
  }

  /** Starts a new process for later peers. The old process runs for as long as its own peers need it. */
  restart(): void {
    this.current = new ProgramProcess(this.#file);
  }

  /**
   * Creates a peer in the program's current process. A program that has exited is started again, because a
   * search tries values that it may not survive.
   */
  addPeer(params: Params, { interval, phase = 0 }: DetectorContext): ProgramPeer {
    if (this.current.pipe.hasExited || this.current.peers === MAX_PEERS_PER_PROCESS) this.restart();
    const owner = this.current;
    const peer = ++owner.peers;
    owner.askAll([JSON.stringify({ peer, interval, phase, params })], (request, response) =>
      parseResponse(request, response, emptyResponse),
    );
    return { owner, peer };
  }
}

/**
 * Matches a response with an infinite suspicion level, as various languages print it. The JSON libraries of
 * JavaScript and Rust write null.
 */
const INFINITE_LEVEL = /"suspicion"\s*:\s*"?\+?(?:inf|null)/i;

/** Parses a program's response to a request. Throws if the response is invalid, or has an `error` key. */
function parseResponse<T>(request: string, response: string, schema: z.ZodType<T>): T {
  const quoteResponse = (): string => cleanProgramOutput(response).slice(0, 200);
  const createError = (problem: string): ProgramResponseError => {
    const subject = `the program's response to ${request}`;
    if (!INFINITE_LEVEL.test(response))
      return new ProgramResponseError({ message: `${subject} ${problem}` }, request);
    const message = `${subject} has no finite level: ${quoteResponse()}`;
    return new InfiniteLevelError({ message, fix: INFINITE_LEVEL_FIX }, request);
  };
  let value: unknown;
  try {
    value = JSON.parse(response);
  } catch {
    throw createError(`is not JSON: ${quoteResponse()}`);
  }
  const { error } = (value ?? {}) as { error?: unknown };
  if (error !== undefined) {
    const message = `the program returned an error for ${request}: ${cleanProgramOutput(String(error))}`;
    throw new ProgramResponseError({ message }, request);
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0]!;
  const problem = [formatKeyPath(issue.path), formatSchemaIssue(issue)].filter(Boolean).join(': ');
  throw createError(`is invalid: ${problem}, in ${quoteResponse()}`);
}
