import type { TestContext } from 'node:test';

/** Sets environment variables until the test ends. */
export function setVariables(t: TestContext, variables: Readonly<Record<string, string>>): void {
  const before = process.env;
  process.env = { ...before, ...variables };
  t.after(() => void (process.env = before));
}
