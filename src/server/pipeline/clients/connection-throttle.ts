import type { Random } from '../../../common/types.ts';
import type { ConnectionThrottleConfig } from '../throttle-config.ts';

/** What happens with a client that requests a session. `wait`: there will be a token for it soon. */
export type Admission = 'admit' | 'wait' | 'drop';

/** The token bucket of a server. */
export class ConnectionThrottle {
  readonly #config: ConnectionThrottleConfig;
  readonly #random: Random;
  readonly #tokensMax: number;
  readonly #tokensPerMs: number;
  #tokens: number;
  #filledMs = 0;
  #adjustedMs = 0;
  #dropProbability = 0;

  constructor(config: ConnectionThrottleConfig, random: Random) {
    this.#config = config;
    this.#random = random;
    const unit = config.weights?.global ?? 1;
    this.#tokensMax = config.tokensMax * unit;
    this.#tokensPerMs = (config.fillCount * unit) / config.fillTimeMs;
    this.#tokens = this.#tokensMax;
  }

  /** How likely a client is dropped at random. */
  get dropProbability(): number {
    return this.#dropProbability;
  }

  /** How many tokens are missing until the bucket is full. */
  get deficit(): number {
    return Math.floor(this.#tokensMax - this.#tokens);
  }

  /**
   * Decides about a new request for a session.
   *
   * @param othersWait Whether earlier clients wait for the next tokens.
   */
  request(isRenewal: boolean, nowMs: number, othersWait = false): Admission {
    if (this.#tokensMax === 0) return 'admit';
    this.#fill(nowMs);
    this.#adjustDropProbability(nowMs);
    if (this.#dropProbability > 0 && this.#random.next() < this.#dropProbability) return 'drop';
    return !othersWait && this.take(isRenewal, nowMs) ? 'admit' : 'wait';
  }

  /** Takes the tokens for a session. Returns false if there are too few. */
  take(isRenewal: boolean, nowMs: number): boolean {
    this.#fill(nowMs);
    const { weights } = this.#config;
    const weight = weights === undefined ? 1 : isRenewal ? weights.renewed : weights.opened;
    // A bucket that is smaller than the weight must not reject every client.
    const needed = Math.min(weight, this.#tokensMax);
    if (this.#tokens < needed) return false;
    this.#tokens -= needed;
    return true;
  }

  #fill(nowMs: number): void {
    this.#tokens = Math.min(this.#tokens + (nowMs - this.#filledMs) * this.#tokensPerMs, this.#tokensMax);
    this.#filledMs = nowMs;
  }

  /** Stochastic fair blue: the probability grows while the bucket is empty, and shrinks slowly afterwards. */
  #adjustDropProbability(nowMs: number): void {
    const { freezeTimeMs, dropIncrease, dropDecrease, decreaseRatio } = this.#config;
    if (freezeTimeMs === undefined || nowMs - this.#adjustedMs <= freezeTimeMs) return;
    this.#adjustedMs = nowMs;
    if (this.#tokens < 1) this.#dropProbability = Math.min(this.#dropProbability + dropIncrease, 1);
    else if (this.deficit <= this.#tokensMax * decreaseRatio) {
      this.#dropProbability = Math.max(this.#dropProbability - dropDecrease, 0);
    }
  }
}
