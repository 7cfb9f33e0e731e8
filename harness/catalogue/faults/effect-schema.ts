/**
 * Validates the effects that user-defined faults return. Type checking is not enough: users may write plain
 * JavaScript, and types cannot check numeric ranges.
 */
import * as z from 'zod';
import type { FaultEffect, LinkImpairment, MiddleboxAction } from '../../base/model/fault.ts';
import { formatKeyPath, formatSchemaIssue } from '../../base/util/problems.ts';
import type { TimedEffect } from './define.ts';

const time = z.number().nonnegative();
const probability = z.number().min(0).max(1);
const node = z.string();

/** A schema for each field of each action, so that the compiler reports a missing action or field. */
type MiddleboxActionShapes = {
  readonly [Action in MiddleboxAction as Action['does']]: Record<Exclude<keyof Action, 'does'>, z.ZodType>;
};

const middleboxActions: MiddleboxActionShapes = {
  close: {},
  hang: {},
  'bad-gateway': {},
  forget: {},
  expire: { idle: time },
  'close-idle': { idle: time.positive() },
  truncate: { ending: z.enum(['reset', 'close', 'forget']), skip: z.int().nonnegative().optional() },
};

const impairment: Readonly<Record<keyof LinkImpairment, z.ZodType>> = {
  delay: time.optional(),
  jitter: time.optional(),
  loss: probability.optional(),
  cut: z.enum(['drop', 'retransmit', 'hold', 'refuse']).optional(),
  rate: z.number().positive().optional(),
  reset: z.literal(true).optional(),
  draws: z
    .array(z.object({ adds: z.enum(['delay', 'copy']), share: probability, law: z.string() }))
    .optional(),
  middlebox: buildUnion('does', middleboxActions).optional(),
  whileUp: z.literal(true).optional(),
};

const kinds: Readonly<Record<FaultEffect['kind'], z.ZodRawShape>> = {
  impairment: {
    links: z.array(z.object({ from: node, to: node })),
    impairment: z.strictObject(impairment),
  },
  down: {
    node,
    exact: z.literal(true).optional(),
    silent: z.literal(true).optional(),
    grace: time.optional(),
    callsClose: z.literal([true, 'if-returned']).optional(),
    losesState: z.literal(true).optional(),
  },
  paused: { node, asleep: z.literal(true).optional() },
  process: { node, process: z.string() },
  stalled: { node },
  busy: { cores: z.int().min(1) },
  slow: { node, law: z.string() },
  clock: { node, ahead: z.number(), ppm: z.number() },
  'wall-clock': { node, by: z.number() },
  traffic: { node, bytes: z.int().min(1), perSecond: z.number().nonnegative(), burst: z.int().nonnegative() },
  call: { node, callee: z.union([z.string().min(1), z.int().min(1)]) },
  'cut-event': { node },
  page: { node, condition: z.enum(['hidden', 'frozen', 'offline']), wakeUp: time.optional() },
};

const effectSchema = buildUnion('kind', kinds);

/** @param shapes the other fields of each member, by its value of `discriminator` */
function buildUnion(discriminator: string, shapes: Readonly<Record<string, z.ZodRawShape>>): z.ZodType {
  const [first, ...others] = Object.entries(shapes).map(([value, fields]) =>
    z.object({ [discriminator]: z.literal(value), ...fields }),
  );
  return z.discriminatedUnion(discriminator, [first!, ...others]);
}

/**
 * Only this many of a fault's effects are validated. Validating all of them would take too long, and a faulty
 * definition tends to repeat the same error in every effect.
 */
const MAX_CHECKED_EFFECTS = 100;

export function rejectInvalidEffects(effects: readonly TimedEffect[]): void {
  for (const { effect } of effects.slice(0, MAX_CHECKED_EFFECTS)) {
    const [issue] = effectSchema.safeParse(effect).error?.issues ?? [];
    if (!issue) continue;
    const path = ['effect', formatKeyPath(issue.path)].filter(Boolean).join('.');
    throw new RangeError(`${path}: ${formatSchemaIssue(issue)}`);
  }
}
