/** Limits the downloads that run at once. Each takes a file descriptor, and every client can cause one. */
export class DownloadQueue {
  readonly #countMax: number;
  readonly #waitMsMax: number;
  /** The oldest first. */
  readonly #waiting = new Set<() => void>();
  #running = 0;

  constructor(countMax: number, waitMsMax: number) {
    this.#countMax = countMax;
    this.#waitMsMax = waitMsMax;
  }

  /** @throws Error if the download fails, or cannot start in time */
  async run(download: () => Promise<Buffer>): Promise<Buffer> {
    if (this.#running < this.#countMax) this.#running++;
    else await this.#wait();
    try {
      return await download();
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
        reject(new Error(`the request waited ${this.#waitMsMax} ms for earlier ones; ${limit}`));
      }, this.#waitMsMax).unref();
      this.#waiting.add(start);
    });
  }
}
