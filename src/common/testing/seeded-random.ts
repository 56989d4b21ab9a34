import type { Random } from '../types.ts';

/**
 * Pseudo-random numbers for tests and the simulator (xoshiro128**, seeded by splitmix32). The same seed always produces the same numbers,
 * so a failing run can be replayed.
 */
export class SeededRandom implements Random {
  private a: number;
  private b: number;
  private c: number;
  private d: number;
  private readonly seed: number;
  /** A sequence of its own, so that drawing an id does not change the decisions that follow. */
  private bytes: SeededRandom | undefined;

  constructor(seed: number) {
    this.seed = seed;
    let state = seed >>> 0;
    const splitmix = (): number => {
      state = (state + 0x9e3779b9) >>> 0;
      let z = state;
      z = Math.imul(z ^ (z >>> 16), 0x85ebca6b);
      z = Math.imul(z ^ (z >>> 13), 0xc2b2ae35);
      return (z ^ (z >>> 16)) >>> 0;
    };
    this.a = splitmix();
    this.b = splitmix();
    this.c = splitmix();
    this.d = splitmix() | 1;
  }

  /** Returns a uniformly distributed integer of 32 bits, without a sign. */
  uint32(): number {
    const result = Math.imul(rotateLeft(Math.imul(this.b, 5), 7), 9) >>> 0;
    const shifted = this.b << 9;
    this.c ^= this.a;
    this.d ^= this.b;
    this.b ^= this.c;
    this.a ^= this.d;
    this.c ^= shifted;
    this.d = rotateLeft(this.d, 11);
    return result;
  }

  next(): number {
    return this.uint32() / 0x1_0000_0000;
  }

  fill(bytes: Uint8Array): void {
    this.bytes ??= new SeededRandom(~this.seed);
    for (let index = 0; index < bytes.length; index++) bytes[index] = this.bytes.uint32() & 0xff;
  }

  /** Returns a uniformly distributed integer from `low` to `high`, both included. */
  between(low: number, high: number): number {
    return low + Math.floor(this.next() * (high - low + 1));
  }

  /** Returns true with this probability. */
  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /** Returns one of the values. There must be at least one. */
  pick<T>(values: readonly T[]): T {
    return values[this.between(0, values.length - 1)] as T;
  }

  /**
   * Creates an independent generator. If every component has its own, an additional draw in one of them does not change the numbers that
   * the others get.
   */
  fork(): SeededRandom {
    return new SeededRandom(this.uint32());
  }
}

function rotateLeft(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}
