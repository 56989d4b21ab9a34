/** A server's number in the ensemble (`server.N` in zoo.cfg, and the file `myid`), from 1 to 255. */
export type ServerId = number;

/** The 64-bit id of a client session, signed as in ZooKeeper's wire format. */
export type SessionId = bigint;

/** Writes log lines. Pure folders receive one as an argument. `fields` must be serializable to JSON. */
export interface Logger {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** A source of random numbers. A real server uses the system's, and the simulator a seeded one, so that a run can be replayed. */
export interface Random {
  /** Uniformly distributed in [0, 1). */
  next(): number;
  /** Fills the array with random bytes. */
  fill(bytes: Uint8Array): void;
}

/**
 * Parsed JSON that another program, perhaps of another release, has written as a `T`. The compiler checks the names of the fields, and the
 * reader has to check their values. For a union, it has the fields of all members.
 */
export type Unchecked<T> = Readonly<Partial<Record<T extends unknown ? keyof T : never, unknown>>>;
