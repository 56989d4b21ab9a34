/** Limits how many sessions are opened and renewed in a time: a token bucket (ZooKeeper's BlueThrottle). */
export interface ConnectionThrottleConfig {
  /** The size of the bucket, and so the largest burst (`connectionMaxTokens`); 0 for no limit. */
  readonly tokensMax: number;
  /** `fillCount` tokens are added every `fillTimeMs` (`connectionTokenFillCount`, `connectionTokenFillTime`). */
  readonly fillCount: number;
  readonly fillTimeMs: number;
  /** How often the drop probability is adjusted (`connectionFreezeTime`); undefined to drop no client at random. */
  readonly freezeTimeMs: number | undefined;
  /** Added to the drop probability while the bucket is empty (`connectionDropIncrease`). */
  readonly dropIncrease: number;
  /** Subtracted while the bucket is full enough (`connectionDropDecrease`). */
  readonly dropDecrease: number;
  /** The missing fraction of the bucket up to which it is full enough (`connectionDecreaseRatio`). */
  readonly decreaseRatio: number;
  /** The tokens that each kind of session needs; undefined for 1 each (`connection_throttle_weight_enabled`). */
  readonly weights: SessionWeights | undefined;
}

/** In tokens. */
export interface SessionWeights {
  /** A new session of the ensemble. The bucket and its refill are measured in this unit. */
  readonly global: number;
  /** A new session on this member, which may be a local one. */
  readonly opened: number;
  readonly renewed: number;
}

/** When requests wait, and what happens to those that waited for too long (ZooKeeper's RequestThrottler). */
export interface RequestThrottleConfig {
  /** While this many requests are outstanding, further ones wait (`requestThrottleLimit`). */
  readonly outstandingMax: number;
  /** How often waiting requests are checked for `dropsOverdue` (`requestThrottleStallTime`). */
  readonly stallTimeMs: number;
  /** Whether the waiting requests of a client are dropped when it disconnects (`requestStaleConnectionCheck`). */
  readonly dropsDisconnected: boolean;
  /**
   * Whether a client is disconnected when one of its requests has waited longer than its session timeout
   * (`requestStaleLatencyCheck`).
   */
  readonly dropsOverdue: boolean;
  /** A request that waited longer than this fails with ThrottledOp (`throttledOpWaitTime`); Infinity for never. */
  readonly waitMaxMs: number;
}

/** Limits the memory for large requests in progress. */
export interface LargeRequestConfig {
  /** A larger request counts as large (`largeRequestThreshold`). */
  readonly thresholdBytes: number;
  /** A client is disconnected if its request would exceed this total (`largeRequestMaxBytes`). */
  readonly totalBytesMax: number;
}
