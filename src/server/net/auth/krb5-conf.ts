import { readFileSync, writeFileSync } from 'node:fs';
import type { Logger } from '../../../common/types.ts';
import { describeLongLine, isWholeLine } from '../../../security/kerberos/client-conf.ts';

/** What matters to a server that only accepts tickets. */
const SETTING = /^[ \t]*(?:default_realm|clockskew|permitted_enctypes|allow_(?:weak_crypto|des3|rc4))[ \t]*=[^{\n]*$/gm;

/** In `[capaths]`: a realm of clients, and the realms through which its tickets may pass. */
const CLIENT_REALM = /^[ \t]*([-.\w]{1,255})[ \t]*=\s*\{([^{}]*)\}/gm;
const PATH_STEP = /^[ \t]*([-.\w]{1,255})[ \t]*=[ \t]*"?([-.\w]{1,255})"?[ \t]*$/gm;
const COMMENT = /^[ \t]*[#;].*$/gm;

/**
 * The library checks the path of a ticket unless the KDC has done so, which Active Directory never does (RFC 4120, section 2.7).
 * The lines are written anew, because one unmatched brace would make the library reject the whole file.
 */
function pathsOf(section: string): string[] {
  return Array.from(section.replaceAll(COMMENT, '').matchAll(CLIENT_REALM), ([, realm, steps = '']) => {
    const lines = Array.from(steps.matchAll(PATH_STEP), ([, target, through]) => `${target}=${through}\n`);
    return `${realm}={\n${lines.join('')}}`;
  });
}

/**
 * A copy of a krb5.conf with only the settings and paths above. The original may come from another machine and include files that are missing
 * here, or from the author of a manifest, who must not make the library load a module.
 */
export class ReducedKrb5Conf {
  readonly #original: string;
  readonly #copy: string;
  readonly #logger: Logger;
  #written: string | undefined;
  #loggedLongLine: string | undefined;

  constructor(original: string, copy: string, logger: Logger) {
    this.#original = original;
    this.#copy = copy;
    this.#logger = logger;
  }

  /** Brings the copy up to date. @throws Error if a file cannot be read or written */
  update(): void {
    const original = readFileSync(this.#original, 'utf8');
    const longLine = describeLongLine(original);
    if (longLine !== undefined && longLine !== this.#loggedLongLine)
      this.#logger.warn(`in ${this.#original}, ${longLine}: shorten the line`);
    this.#loggedLongLine = longLine;
    const sections = original.split(/^(?=[ \t]*\[)/m);
    const settings = sections
      .filter((text) => /^\s*\[libdefaults\]/.test(text))
      .flatMap((text) => text.match(SETTING) ?? [])
      .filter(isWholeLine);
    const paths = sections.filter((text) => /^\s*\[capaths\]/.test(text)).flatMap(pathsOf);
    const text = ['[libdefaults]', ...settings, '[capaths]', ...paths, ''].join('\n');
    if (text !== this.#written) writeFileSync(this.#copy, text);
    this.#written = text;
  }
}
