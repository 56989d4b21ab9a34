import type { z } from 'zod';

/** A schema for each field of `T`, and for no other. A field that its writer renames then does not compile, even an optional one. */
export type Fields<T> = { readonly [Name in keyof NonNullable<T>]-?: z.ZodType<NonNullable<T>[Name]> };
