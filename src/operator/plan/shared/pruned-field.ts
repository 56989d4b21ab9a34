/** For a field that has none of its alternatives, which the rules of a CRD allow only if the chosen one was pruned later. */
export function explainPruned(field: string): string {
  return `${field} has no field that both the operator and its CRDs support. Install the same version of the operator and its CRDs, and apply the manifest again`;
}

/** For an object that another version of the operator has written. */
export function explainSchemaErrors(name: string, errors: string): string {
  return `${name} does not match the schema of this operator (${errors}). Install the same version of the operator and its CRDs`;
}
