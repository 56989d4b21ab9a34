import * as fc from 'fast-check';
import { OpCode } from '../opcodes.ts';
import {
  create,
  createTtl,
  data,
  int,
  oneOf,
  path,
  pathVersion,
  pathWatch,
  setData,
  stat,
  texts,
} from '../testing/arbitraries.ts';
import { codec, testCodecs } from '../testing/codec-properties.ts';
import * as multi from './multi.ts';

const multiOperation: fc.Arbitrary<multi.MultiOperation> = fc.oneof(
  fc.record({ type: oneOf(OpCode.create, OpCode.create2, OpCode.createContainer), ...create }),
  fc.record({ type: oneOf(OpCode.createTTL), ...createTtl }),
  fc.record({ type: oneOf(OpCode.delete, OpCode.check), ...pathVersion }),
  fc.record({ type: oneOf(OpCode.setData), ...setData }),
  fc.record({ type: oneOf(OpCode.getData, OpCode.getChildren), ...pathWatch }),
);
const multiResult: fc.Arbitrary<multi.MultiResult> = fc.oneof(
  fc.record({ type: oneOf(OpCode.create, OpCode.createIfNotExists), path }),
  fc.record({ type: oneOf(OpCode.create2), path, stat }),
  fc.record({ type: oneOf(OpCode.delete, OpCode.check, OpCode.checkNotExists, OpCode.removeRecursive) }),
  fc.record({ type: oneOf(OpCode.setData), stat }),
  fc.record({ type: oneOf(OpCode.getData), data, stat }),
  fc.record({ type: oneOf(OpCode.getChildren), children: texts }),
  fc.record({ type: oneOf(OpCode.error), error: int }),
);

testCodecs([
  codec('MultiRequest', fc.array(multiOperation, { maxLength: 4 }), multi.writeMultiRequest, multi.readMultiRequest),
  codec('MultiResponse', fc.array(multiResult, { maxLength: 4 }), multi.writeMultiResponse, multi.readMultiResponse),
]);
