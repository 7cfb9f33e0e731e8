/**
 * Finds the causes that earlier versions gave a failure, so that known failures that name them still match.
 */
import type { EventLog } from '../../base/event-log.ts';
import type { Diagnosis } from '../../base/result/failure.ts';
import { formatFrame } from '../../base/util/stack-frames.ts';
import { SourceLocator } from './locate.ts';
import type { FormerFinding, RuleFinding } from './rules/rule.ts';
import { SourceReader } from './source-maps.ts';
import { findFormerTimerHelpers, findTimerHelpers, findTimerOnlyFiles } from './timer-helpers.ts';

export interface FormerCause {
  readonly diagnosis?: Pick<Diagnosis, 'rule'>;
  readonly otherFiles?: readonly string[];
  readonly crashReason?: string;
}

/** What 0.7.0 printed for a thrown value that is no `Error`. */
const FORMER_OBJECT_REASONS = ['Object', 'Event', 'ErrorEvent', 'CloseEvent'].map((tag) => `[object ${tag}]`);
/** In 0.7.0, a line counted as a timer helper only if it had a call that matches this pattern. */
const FORMER_HELPER_CALL = /\bset(?:Timeout|Interval)\(\s*\w+,\s*\w+\s*\)/;

/**
 * Lists the causes that a failure may have had up to 0.8.0. Those versions took other frames for timer
 * helpers, which affected the blamed file and the diagnosis. The failure is therefore diagnosed with each
 * set of helpers.
 */
export function listFormerCauses(
  log: EventLog,
  diagnose: (locator: SourceLocator) => RuleFinding | undefined,
  current: RuleFinding | undefined,
): FormerCause[] {
  const helpers = findTimerHelpers(log);
  const former = new Set([...helpers, ...findFormerTimerHelpers(log)]);
  const alternatives = [new Set<string>(), former, new Set([...former, ...listPossibleHelpers(log)])];
  const locators = alternatives
    .filter(({ size }) => size !== helpers.size)
    .map((skipped) => new SourceLocator(log, skipped));
  return [
    ...nameCauses(current, new SourceLocator(log, helpers)),
    ...locators.flatMap((locator) => nameCauses(diagnose(locator), locator)),
  ];
}

/**
 * Lists the frames that 0.7.0 may have skipped as timer helpers. With any further frames, a known failure
 * that names a caller's file could accept a bug in another file.
 */
function listPossibleHelpers(log: EventLog): string[] {
  const timerFiles = findTimerOnlyFiles(log);
  const reader = new SourceReader();
  return log.sites
    .flatMap(({ frames }) => frames.filter(({ file }) => timerFiles.has(file)))
    .filter((frame) => {
      const { lines, line } = reader.read(frame);
      const text = lines[line - 1];
      return text === undefined || FORMER_HELPER_CALL.test(text);
    })
    .map(formatFrame);
}

/** Returns the cause of a finding, and those that earlier versions gave it. */
function nameCauses(finding: FormerFinding | undefined, locator: SourceLocator): FormerCause[] {
  if (!finding) return [{ otherFiles: [] }];
  return [
    nameCause(finding, locator),
    ...(finding.former
      ? nameCauses(finding.former, locator)
      : [nameCause(finding, locator.toFormerLocator() ?? locator)]),
  ];
}

function nameCause({ diagnosis, call, otherCalls = [] }: FormerFinding, locator: SourceLocator): FormerCause {
  const otherFiles = [call, ...otherCalls].flatMap((any) => locator.locate(any)?.file ?? []);
  return { ...(diagnosis && { diagnosis }), otherFiles };
}

/**
 * Adds a copy of each cause for each reason that 0.7.0 printed for a thrown object or event. Call this for a
 * crash without a stack, which is what such a value causes.
 */
export function withFormerObjectReasons(
  log: EventLog,
  causes: readonly FormerCause[],
): readonly FormerCause[] {
  if (!log.events.some(({ kind }) => kind === 'uncaught-error')) return causes;
  return causes.flatMap((cause) => [
    cause,
    ...FORMER_OBJECT_REASONS.map((crashReason) => ({ ...cause, crashReason })),
  ]);
}
