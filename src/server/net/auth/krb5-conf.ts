import { readFileSync, writeFileSync } from 'node:fs';

/** What matters to a server that only accepts tickets. */
const SETTING = /^[ \t]*(?:default_realm|clockskew|permitted_enctypes|allow_(?:weak_crypto|des3|rc4))[ \t]*=[^{\n]*$/gm;

/**
 * A copy of a krb5.conf with only the settings above. The original may come from another machine and include files that are missing
 * here, or from the author of a manifest, who must not make the library load a module.
 */
export class ReducedKrb5Conf {
  readonly #original: string;
  readonly #copy: string;
  #written: string | undefined;

  constructor(original: string, copy: string) {
    this.#original = original;
    this.#copy = copy;
  }

  /** Brings the copy up to date. @throws Error if a file cannot be read or written */
  update(): void {
    const sections = readFileSync(this.#original, 'utf8').split(/^(?=[ \t]*\[)/m);
    const settings = sections
      .filter((text) => /^\s*\[libdefaults\]/.test(text))
      .flatMap((text) => text.match(SETTING) ?? []);
    const text = ['[libdefaults]', ...settings, ''].join('\n');
    if (text !== this.#written) writeFileSync(this.#copy, text);
    this.#written = text;
  }
}
