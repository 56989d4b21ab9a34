import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { CodedError } from '../../common/errors.ts';
import { throwInvalidConfig } from '../config/invalid-config.ts';

/**
 * Reads zoo.cfg or a file that goes with it: as UTF-8 if it is that, and else as ISO 8859-1, as Java does.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readConfigFile(file: string): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw new CodedError(
      'ZK_CONFIG_INVALID',
      `cannot read ${file} (${String(error)}): correct its path or its permissions`,
      {
        cause: error,
      },
    );
  }
  if (bytes.includes(0)) throwInvalidConfig(file, 'is UTF-16 or not text: save it as UTF-8');
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
}
