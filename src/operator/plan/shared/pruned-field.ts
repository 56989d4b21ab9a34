/** For a field that has none of its alternatives, which the rules of a CRD allow only if the chosen one was pruned later. */
export function explainPruned(field: string): string {
  return `${field} has no field that both the operator and its CRDs support. Install the same version of the operator and its CRDs, and apply the manifest again`;
}
