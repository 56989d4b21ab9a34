import { z } from 'zod';

/** In a pattern, `*` stands for any text and `{namespace}` for the namespace of the resource. */
const patterns = z.array(z.string().min(1)).optional();

/** What a manifest may name. Without a list, everything of that kind is allowed; with an empty list, nothing. */
const allowed = {
  images: patterns,
  serviceAccounts: patterns,
  secrets: patterns,
  configMaps: patterns,
  volumeClaims: patterns,
  endpoints: patterns,
  annotations: patterns,
  labels: patterns,
  issuers: patterns,
  serviceTypes: patterns,
  priorityClasses: patterns,
};

/** The installer's limits for all three kinds; see docs/guide/restrict.md. Strict, because a misspelled key would allow everything. */
export const restrictions = z.strictObject({
  ...allowed,
  /** Values of `spec.image` that may run with credentials, like the operator's own image. */
  trustedImages: patterns,
  /** Namespaces in which a manifest's own code may run with the credentials that it names. */
  trustedNamespaces: patterns,
});

/** See {@link restrictions}. */
export type Restrictions = z.output<typeof restrictions>;
/** A kind of name that an installer can restrict. */
export type RestrictedKind = keyof typeof allowed;
