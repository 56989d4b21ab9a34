import { ReplyCode } from '../protocol/opcodes.ts';

/** Why an operation failed: the name of ZooKeeper's reply code, for example `noNode` or `connectionLoss`. */
export type ZooKeeperFailure = Exclude<keyof typeof ReplyCode, 'ok'> | 'unknown';

const NAMES = new Map<number, ZooKeeperFailure>(
  Object.entries(ReplyCode).map(([name, code]) => [code, name as ZooKeeperFailure]),
);

/** A failed operation. After `connectionLoss`, a write may have happened nevertheless. */
export class ZooKeeperError extends Error {
  readonly failure: ZooKeeperFailure;
  /** The znode of the operation; '' if there is none. */
  readonly path: string;

  constructor(failure: ZooKeeperFailure, path: string, details = '') {
    super([failure, path, details].filter((part) => part !== '').join(': '));
    this.name = 'ZooKeeperError';
    this.failure = failure;
    this.path = path;
  }

  /** The same failure, with what a command of several operations has done before it. */
  after(progress: string): ZooKeeperError {
    const error = new ZooKeeperError(this.failure, this.path);
    error.message = `${this.message}; ${progress}`;
    return error;
  }
}

/** The error for a reply code of the server. */
export function replyError(code: number, path: string): ZooKeeperError {
  const failure = NAMES.get(code);
  return failure === undefined
    ? new ZooKeeperError('unknown', path, `reply code ${code}`)
    : new ZooKeeperError(failure, path);
}

export function isFailure(error: unknown, failure: ZooKeeperFailure): error is ZooKeeperError {
  return error instanceof ZooKeeperError && error.failure === failure;
}
