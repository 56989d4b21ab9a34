import assert from 'node:assert/strict';
import { CodedError } from '../../../common/errors.ts';
import { parseZooCfg } from '../zoo-cfg.ts';

const noDynamicFile = (file: string): string => assert.fail(`${file} was read`);

export const parse = (text: string): ReturnType<typeof parseZooCfg> => parseZooCfg(text, 'zoo.cfg', noDynamicFile);

/** A valid ensemble of three. Tests append lines to it. */
export const ENSEMBLE = `
tickTime=2000
initLimit=10
syncLimit=5
dataDir=/data
clientPort=2181
server.1=zk-0.zk:2888:3888
server.2=zk-1.zk:2888:3888
server.3=zk-2.zk:2888:3888
`;

/** Asserts that the text is accepted with one warning, which contains all the parts. */
export function assertWarning(text: string, ...parts: readonly string[]): void {
  const { warnings } = parse(text);
  assert.equal(warnings.length, 1, warnings.join('\n'));
  for (const part of parts) assert.ok(warnings[0]?.includes(part), `'${warnings[0]}' lacks '${part}'`);
}

/** Asserts that the text is rejected, with a message that contains all the parts. */
export function assertInvalid(text: string, ...parts: readonly string[]): void {
  assert.throws(
    () => parse(text),
    (error: unknown) => {
      assert.ok(error instanceof CodedError);
      assert.equal(error.code, 'ZK_CONFIG_INVALID');
      for (const part of parts) assert.ok(error.message.includes(part), `'${error.message}' lacks '${part}'`);
      return true;
    },
  );
}
