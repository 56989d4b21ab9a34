/** Limits the downloads that run at once. Each takes a file descriptor, and every client can cause one. */
export class DownloadQueue {
  readonly #countMax: number;
  readonly #timeoutMs: number;
  /** The oldest first. */
  readonly #waiting = new Set<() => void>();
  #running = 0;

  /** @param timeoutMs For the wait and the download together. */
  constructor(countMax: number, timeoutMs: number) {
    this.#countMax = countMax;
    this.#timeoutMs = timeoutMs;
  }

  /** @throws Error if the download fails, or cannot start in time */
  async run(download: (timeoutMs: number) => Promise<Buffer>): Promise<Buffer> {
    const startedAtMs = performance.now();
    if (this.#running < this.#countMax) this.#running++;
    else await this.#wait();
    try {
      return await download(Math.max(1, this.#timeoutMs - Math.floor(performance.now() - startedAtMs)));
    } finally {
      const [startNext] = this.#waiting;
      if (startNext === undefined) this.#running--;
      else startNext();
    }
  }

  #wait(): Promise<void> {
    return new Promise((resolve, reject) => {
      const start = (): void => {
        this.#waiting.delete(start);
        clearTimeout(timer);
        resolve();
      };
      const timer = setTimeout(() => {
        this.#waiting.delete(start);
        const limit = `this server sends ${this.#countMax} requests at once, or more with a higher ulimit -n`;
        reject(new Error(`the request waited ${this.#timeoutMs} ms for earlier ones; ${limit}`));
      }, this.#timeoutMs).unref();
      this.#waiting.add(start);
    });
  }
}
