/** Formats configuration labels, such as `phi threshold=8`, and splits them for display. */
import type { Candidate, WrittenParams } from '../../base/model/candidate.ts';

export function toWrittenParams(values: Readonly<Record<string, unknown>>): WrittenParams {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}

/** Returns one text such as `threshold=8` for each parameter. */
export function formatWrittenParams(params: WrittenParams): string[] {
  return Object.entries(params).map(([name, value]) => `${name}=${value}`);
}

export function formatConfigurationLabel(name: string, params: WrittenParams): string {
  return [name, ...formatWrittenParams(params)].join(' ');
}

/**
 * Splits a label into the detector's name and its parameters, such as `threshold=8`. The name can contain
 * spaces, because a detector can be named after its file.
 */
export function splitLabelIntoNameAndParams({
  label,
  detector,
  params: values = {},
}: Pick<Candidate, 'label'> & Partial<Pick<Candidate, 'detector' | 'params'>>): {
  readonly name: string;
  readonly params: readonly string[];
} {
  // The detector's known name is removed first, because the name itself may look like a parameter.
  const knownName = detector !== undefined && `${label} `.startsWith(`${detector} `) ? detector : '';
  const [name = '', ...fragments] = label.slice(knownName.length).split(/ (?=[^\s=]+=)/);
  // A value can look like a parameter too, as in `tag=eu zone=b`.
  const texts = Object.entries(values).flatMap(([key, value]) =>
    typeof value === 'string' ? `${key}=${value} ` : [],
  );
  const params: string[] = [];
  for (const fragment of fragments) {
    const joined = `${params.at(-1)} ${fragment}`;
    if (texts.some((text) => text.startsWith(`${joined} `))) params[params.length - 1] = joined;
    else params.push(fragment);
  }
  return { name: knownName + name, params };
}
