import { RawConnection } from '../raw/connection.ts';
import type { MultiPart } from '../raw/operations.ts';
import { worldAll } from '../raw/records.ts';

export const ZNODES_PER_MULTI = 250;
const OUTSTANDING = 8;

/** Creates znodes of 100 B, whose parents must exist. */
export async function createZnodes(port: number, count: number, pathOf: (index: number) => string): Promise<void> {
  const connection = await RawConnection.open({ port });
  const data = Buffer.alloc(100, 'x');
  const create = (path: string): MultiPart => ({ op: 'create', path, data, acl: worldAll, flags: 0 });
  const starts = Array.from(
    { length: Math.ceil(count / ZNODES_PER_MULTI) },
    (_, batch) => batch * ZNODES_PER_MULTI,
  ).values();
  const createBatches = async (): Promise<void> => {
    for (const start of starts) {
      const parts = Array.from({ length: Math.min(ZNODES_PER_MULTI, count - start) }, (_, at) =>
        create(pathOf(start + at)),
      );
      await connection.do({ op: 'multi', parts });
    }
  };
  await Promise.all(Array.from({ length: OUTSTANDING }, createBatches));
  // The reply to a multi that has failed has no error in its header.
  await connection.do({ op: 'getData', path: pathOf(count - 1), watch: false });
  await connection.close();
}
