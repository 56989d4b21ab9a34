import { throwInvalidConfig } from '../config/invalid-config.ts';
import type { Environment } from '../config/jvm-flags.ts';
import type { Property } from '../config/properties.ts';

/** Kubernetes sets such variables for a Service with the name `zoo` or `zoo-NAME`. */
const SERVICE_LINK = /^\w*(_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP)|_PORT=(tcp|udp):)/;

/** Reads the variables of an image, and remembers which it has read. An empty variable counts as unset. */
export class VariableReader {
  readonly #environment: Environment;
  readonly #readFile: (file: string) => string;
  readonly #unread: Set<string>;

  constructor(environment: Environment, readFile: (file: string) => string) {
    this.#environment = environment;
    this.#readFile = readFile;
    const isSet = (name: string): boolean =>
      environment[name] !== '' && !SERVICE_LINK.test(`${name}=${environment[name]}`);
    this.#unread = new Set(Object.keys(environment).filter((name) => name.startsWith('ZOO_') && isSet(name)));
  }

  /** The variables `ZOO_*` that are set and have not been read. */
  get unread(): readonly string[] {
    return [...this.#unread];
  }

  /** As in Bitnami's image, `NAME_FILE` names a file with the value. */
  text(name: string): string | undefined {
    this.#unread.delete(name);
    this.#unread.delete(`${name}_FILE`);
    const file = this.#environment[`${name}_FILE`] ?? '';
    const value = (file === '' ? this.#environment[name] : this.#readFile(file))?.trim();
    return value === '' ? undefined : value;
  }

  /** The items of a value with commas, semicolons or spaces. */
  list(name: string): readonly string[] {
    return this.text(name)?.match(/[^,;\s]+/g) ?? [];
  }

  /** @throws CodedError ZK_CONFIG_INVALID for a word that Bitnami's image would take for `no`, though it may mean `yes`. */
  switch(name: string): boolean | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    if (!/^(yes|true|1|no|false|0)$/i.test(value)) throwInvalidConfig(name, `is '${value}': write yes or no`);
    return /^[yt1]/i.test(value);
  }

  /** The variable as a key of zoo.cfg; nothing if it is not set and has no default. */
  property(variable: string, key: string, defaultValue?: string): Property[] {
    const value = this.text(variable) ?? defaultValue;
    return value === undefined ? [] : [{ key, value, variable }];
  }
}
