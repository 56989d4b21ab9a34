import { CodedError } from '../../../common/errors.ts';

/** The body of an error response: a `Status` of meta/v1. */
export interface ApiStatus {
  readonly reason?: string;
  readonly message?: string;
  readonly code?: number;
  readonly details?: { readonly causes?: readonly { readonly reason?: string }[] };
}

/** The longest delay, in milliseconds, that a Retry-After header can ask for. */
const RETRY_AFTER_MAX_MS = 60_000;

/** An error response of the API server. */
export class ApiError extends CodedError {
  /** The HTTP status. */
  readonly status: number;
  /** The reason as Kubernetes names it, such as `NotFound`, `Conflict`, `Invalid` or `Expired`. */
  readonly reason: string;
  /** The message of the API server. The field `message` starts with the request. */
  readonly serverMessage: string;
  /** Further reasons of Kubernetes, such as `NamespaceTerminating`. */
  readonly causes: readonly string[];
  /** How long to wait before the next request (Retry-After), in milliseconds; 0 if the API server did not say. */
  readonly retryAfterMs: number;

  constructor(request: string, status: number, said: ApiStatus, retryAfterMs = 0) {
    const sentence = said.message ?? `HTTP ${status}`;
    super('ZK_API_REJECTED', `${request}: ${sentence}`);
    this.status = status;
    this.reason = said.reason ?? '';
    this.serverMessage = sentence;
    this.causes = (said.details?.causes ?? []).flatMap(({ reason }) => (reason === undefined ? [] : [reason]));
    this.retryAfterMs = Math.min(retryAfterMs, RETRY_AFTER_MAX_MS);
  }
}

/** Whether the object does not exist. */
export function isNotFound(error: unknown): boolean {
  return error instanceof ApiError && error.status === 404;
}

/** Whether the operator lacks the permission, for example outside the only namespace that it manages. */
export function isForbidden(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403;
}

/** Whether the object has changed since it was read, or exists already. The caller must read it and decide again. */
export function isConflict(error: unknown): boolean {
  return error instanceof ApiError && error.status === 409;
}

/** Whether a creation has failed because the object exists. */
export function isNameTaken(error: unknown): boolean {
  return error instanceof ApiError && error.reason === 'AlreadyExists';
}

/** Whether a watch cannot resume from its resource version, so that the objects must be listed again. */
export function requiresRelist(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  return error.reason === 'Expired' || (error.status >= 400 && error.status < 500 && error.status !== 429);
}

/** Whether the same request would fail again until something else is changed, such as the spec or the RBAC rules. */
export function isPermanent(error: unknown): error is ApiError {
  return error instanceof ApiError && [400, 403, 405, 413, 415, 422].includes(error.status);
}

/** Whether an admission webhook is down, or no node port or address is free. Unlike other internal errors, that can last for days. */
export function isLastingOutage(error: unknown): error is ApiError {
  if (!(error instanceof ApiError) || error.status !== 500) return false;
  return /failed calling webhook|failed to allocate/.test(error.serverMessage);
}

/** Whether a role, a webhook or a second PodDisruptionBudget rules out the eviction of a pod. A webhook chooses its own status. */
export function isEvictionImpossible(error: ApiError): boolean {
  const isRuledOut = /denied the request|more than one PodDisruptionBudget/.test(error.serverMessage);
  return isRuledOut || isNotFound(error) || isPermanent(error);
}

/** The namespace is being deleted, so nothing can be created in it any more. */
export function isNamespaceTerminating(error: unknown): boolean {
  return error instanceof ApiError && error.causes.includes('NamespaceTerminating');
}

/** For how long the API server asked to be left alone, in milliseconds. */
export function retryAfterMs(error: unknown): number {
  return error instanceof ApiError ? error.retryAfterMs : 0;
}
