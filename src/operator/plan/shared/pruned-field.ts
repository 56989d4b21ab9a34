/** For a field that has none of its alternatives, which the rules of a CRD allow only if the chosen one was pruned later. */
export function explainPruned(field: string): string {
  return `${field} has nothing that both the operator and its CRDs know. Install operator and CRDs of the same version, and apply the manifest again`;
}
