import { assert } from '../../common/errors.ts';

/** The result of a disk: a promise if the call does not block. */
export type Eventually<Result> = Result | Promise<Result>;

/**
 * Like an async function, with `yield` for `await`. Unlike one, it can also run to its end in one call. So a serving member, which must not
 * block, shares its code with the recovery and the simulator, which must not return to the event loop.
 */
export type DiskWork<Result = void> = Generator<Eventually<void> | Promise<unknown>, Result, unknown>;

/** `yield`, for a call that has a result. */
export function* resultOf<Result>(call: Eventually<Result>): DiskWork<Result> {
  return call instanceof Promise ? ((yield call) as Result) : call;
}

/** Waits for calls that run at the same time. */
export function* resultsOf<Result>(calls: readonly Eventually<Result>[]): DiskWork<readonly Result[]> {
  return (calls.some((call) => call instanceof Promise) ? yield Promise.all(calls) : calls) as readonly Result[];
}

/** Runs work on a disk that blocks. */
export function runBlocking<Result>(work: DiskWork<Result>): Result {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    assert(!(step.value instanceof Promise), 'this work needs a disk that blocks');
  }
}

/** Runs work on any disk. An error that the work does not catch reaches the caller or, after the first promise, ends the process. */
export function startWork(work: DiskWork): void {
  const continueAt = (first: ReturnType<DiskWork['next']>): void => {
    for (let step = first; step.done !== true; step = work.next()) {
      if (!(step.value instanceof Promise)) continue;
      void step.value.then(
        (result) => continueAt(work.next(result)),
        (error: unknown) => continueAt(work.throw(error)),
      );
      return;
    }
  };
  continueAt(work.next());
}
