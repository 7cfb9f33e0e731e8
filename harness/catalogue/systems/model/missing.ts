/** Handles systems that are defined without a model, which only `flatline run --system` can measure. */
import { FlatlineError } from '../../../base/util/errors.ts';

/**
 * The `model` of a system that has none. It throws, so every command that needs a model fails with the same
 * explanation, and `System.model` is callable for programs that use it.
 */
export const missingModel: () => never = Object.assign(
  (): never => {
    throw new FlatlineError('unsupported', 'this command needs a model, but the system has none', {
      fix: 'measure the real system with flatline run --system <file>, or give defineSystem() a model',
    });
  },
  // A marker is compared instead of the function, because a user's file may import another copy of flatline.
  { isMissing: true },
);

export function hasModel({ model }: { readonly model: object }): boolean {
  return !('isMissing' in model);
}
