import { formatError } from '../command-line/format-error.ts';
import { ZooKeeperError } from '../../client/errors.ts';
import { describeSocketError } from '../../client/tls.ts';
import { CodedError } from '../../common/errors.ts';
import type { Failure } from './api.ts';

/** The ensemble does not answer at the moment. */
export class Outage extends Error {}

/** A read that cannot succeed as it is. The message says why, and what to do. */
export class Refusal extends Error {}

export function isOutage(error: unknown): boolean {
  if (!(error instanceof ZooKeeperError)) return error instanceof Outage;
  return ['connectionLoss', 'operationTimeout', 'sessionExpired'].includes(error.failure);
}

export function reasonOf(error: unknown): string {
  if (error instanceof ZooKeeperError || error instanceof CodedError) return formatError(error);
  if (!(error instanceof Error)) return String(error);
  return error.name === 'AbortError' ? 'no answer in time' : describeSocketError(error);
}

export function failureOf(error: unknown): Failure {
  return { error: reasonOf(error), isOutage: isOutage(error) };
}
