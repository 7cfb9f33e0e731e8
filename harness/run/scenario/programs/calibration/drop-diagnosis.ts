/** Shows why the user's code dropped a healthy connection during a calibration, which leaves no report. */
import { FlatlineError } from '../../../../base/util/errors.ts';
import { analyseFailure } from '../../../../judge/failures/analyse.ts';
import type { LoggedTrial } from '../../../../trace/trace.ts';
import { listUnplannedLosses } from './link-activity.ts';

/** The default diagnosis, if the event log shows the line that closed the connection but proves no cause. */
const UNSTOPPED_TIMER = {
  cause: 'The code at this line closed the connection.',
  evidence: 'No fault had struck it.',
  fix: 'If it sets a deadline, clear that when the connection opens or the answer arrives.',
};

/**
 * Adds the cause and the line of the drop to an error. The error's own advice stays as an alternative,
 * because correct code also gives up if flatline has guessed its protocol wrongly.
 */
export function addDropDiagnosis(error: FlatlineError, logged: LoggedTrial): FlatlineError {
  const [down] = listUnplannedLosses(logged.log.events, logged.trial.product?.plannedCloses ?? []);
  if (down?.peer === undefined) return error;
  const { node, peer, at } = down;
  const { diagnosis = UNSTOPPED_TIMER, location } = analyseFailure(
    logged,
    { kind: 'false-positive', node, peer, since: at, at },
    {},
  );
  if (!location) return error;
  const { details } = error;
  const [headline, ...opening] = details.message.split('\n');
  const source = location.excerpt.find(({ line }) => line === location.line)?.text.trim();
  const facts = [
    `cause: ${diagnosis.cause} ${diagnosis.evidence}`,
    ...(source ? [`${location.line} | ${source}`] : []),
  ];
  return FlatlineError.from({
    ...details,
    where: `${location.file}:${location.line}:${location.column}`,
    message: [headline, ...facts.map((fact) => `    ${fact}`), ...opening].join('\n'),
    fix: `${diagnosis.fix}\nIf the code is right, it lacks an answer or a message: ${details.fix}`,
  });
}
