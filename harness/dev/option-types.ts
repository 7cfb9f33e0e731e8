/**
 * A compile-time check that the documented `RunOptions` interface has the same keys and types as the schema
 * that `run()` validates its options with.
 */
import { expectTypeOf } from 'vitest';
import type * as z from 'zod';
import type { RunOptions, runOptionsSchema } from '../app/api/run.ts';
import type { runOptionDefinitions } from '../app/config/run-options.ts';

/** Strips `readonly` from an array type, because the schemas infer mutable arrays. */
type Writable<T> = T extends readonly (infer Item)[] ? Item[] : T;
type SchemaOptions = Required<z.input<typeof runOptionsSchema>>;
type DocumentedOptions = { -readonly [Name in keyof RunOptions]-?: Writable<RunOptions[Name]> };

expectTypeOf<keyof DocumentedOptions>().toEqualTypeOf<keyof SchemaOptions>();
expectTypeOf<Pick<DocumentedOptions, keyof typeof runOptionDefinitions>>().toEqualTypeOf<
  Pick<SchemaOptions, keyof typeof runOptionDefinitions>
>();
