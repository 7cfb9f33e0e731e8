/** Parses JSON Patch operations (RFC 6902), whose `path` names a setting. */
import { isScalar, type Scalar, type YAMLMap } from 'yaml';
import type { SettingOwner } from '../entry.ts';

export interface JsonPatchOperation {
  readonly pointer: Scalar;
  /** The keys in the JSON pointer, without array indexes. */
  readonly path: readonly string[];
  readonly owner: readonly SettingOwner[];
  /** The YAML node of the new value. Undefined for an operation that sets nothing, such as `test`. */
  readonly value: unknown;
}

/**
 * Matches the last segment of a JSON pointer if it does not name a setting. Examples are an array index,
 * `value`, and lists such as `args` and `env`.
 */
const NO_SETTING = /^(?:\d+|-|args|command|env|value)$/;

/**
 * Parses a map as a JSON Patch operation. Returns undefined for other maps, removals, and pointers that name
 * no setting.
 */
export function parseJsonPatchOperation(map: YAMLMap): JsonPatchOperation | undefined {
  const op = map.get('op');
  const pointer = map.get('path', true);
  if (typeof op !== 'string' || !isScalar(pointer) || !String(pointer.value).startsWith('/'))
    return undefined;
  const segments = String(pointer.value).split('/').slice(1);
  if (op === 'remove' || NO_SETTING.test(segments.at(-1)!)) return undefined;
  const list = segments.findIndex((segment) => /containers$/i.test(segment));
  const index = list < 0 ? undefined : segments[list + 1];
  return {
    pointer,
    path: segments
      .filter((segment) => !/^\d+$/.test(segment))
      .map((segment) => segment.replaceAll('~1', '/').replaceAll('~0', '~')),
    // The container is named like `containers-0`, because `--settings` would take a plain index as a line
    // number.
    owner: index === undefined ? [] : [{ kind: 'container', name: `${segments[list]}-${index}` }],
    value: op === 'add' || op === 'replace' ? map.get('value', true) : undefined,
  };
}

/**
 * Returns the object that a Kustomize inline patch targets, or an empty array if the map is not such a patch.
 */
export function findKustomizePatchTarget(map: YAMLMap): SettingOwner[] {
  if (!map.has('patch')) return [];
  const name = ['name', 'labelSelector', 'kind']
    .map((key) => map.getIn(['target', key]))
    .find((value) => typeof value === 'string');
  return name === undefined ? [] : [{ kind: 'service', name }];
}
