import { kubectl, KubectlError } from './kubectl.ts';

/** Whether RBAC lets a user do something. @param action The arguments of `kubectl auth can-i`, such as `get secrets`. */
export async function isAuthorized(user: string, namespace: string, action: string): Promise<boolean> {
  try {
    return (await kubectl(['-n', namespace, `--as=${user}`, 'auth', 'can-i', ...action.split(' ')])).trim() === 'yes';
  } catch (error) {
    // `no` is an exit code other than 0, and may be followed by a reason.
    if (error instanceof KubectlError && /^no\b/.test(error.output)) return false;
    throw error;
  }
}
