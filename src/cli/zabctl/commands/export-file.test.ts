import assert from 'node:assert/strict';
import { test } from 'node:test';
import { walkTree } from '../../../state/replay/tree.ts';
import { exportLines, parseExport } from './export-file.ts';

const ACL = '"acl":[{"perms":31,"scheme":"world","id":"anyone"}]';

/** Version 1, which every release must read. */
const LINES = [
  '{"format":"zabkeeper-export","version":1,"root":"/app"}',
  `{"path":"/app","data":"grün\\n",${ACL},"container":true,"sequence":7}`,
  `{"path":"/app/a","dataBase64":"/wA=",${ACL},"ttlMs":60000}`,
  `{"path":"/app/b","data":null,${ACL}}`,
  `{"path":"/app/b/c","data":"",${ACL}}`,
  '{"end":true}',
];
const TEXT = `${LINES.join('\n')}\n`;

function readAndWrite(bytes: Uint8Array): string[] {
  const tree = parseExport(bytes, 'app.jsonl');
  return [...exportLines(tree.root, walkTree(tree, tree.root))];
}

test('an export is read without loss, also as Windows saves it', () => {
  const windows = `\ufeff${TEXT.replaceAll('\n', '\r\n')}\r\n`;
  for (const bytes of [Buffer.from(TEXT), Buffer.from(windows), Buffer.from(windows, 'utf16le')]) {
    assert.deepEqual(readAndWrite(bytes), LINES);
  }
});

test('a file that is cut anywhere is rejected', () => {
  const bytes = Buffer.from(TEXT.trimEnd());
  for (let length = 0; length < bytes.length; length++) {
    assert.throws(() => readAndWrite(bytes.subarray(0, length)), { code: 'ZK_EXPORT_INVALID' });
  }
});

test('a mistake is named with its line', () => {
  const mistakes = [
    ['"version":1', '"version":2', /line 1: this zabctl reads version 1, not 2/],
    ['"data":null', '"dat":null', /line 4: .*"dat"/],
    ['/wA=', '/w?', /line 3: dataBase64/],
    ['"/app/a"', '"/other"', /line 3: \/other is not below/],
    ['"/app/a"', '"/app/b"', /line 4: \/app\/b is there twice/],
    ['"/app/b"', '"/app/x"', /has \/app\/b\/c, but no line for its parent/],
  ] as const;
  for (const [right, wrong, error] of mistakes)
    assert.throws(() => readAndWrite(Buffer.from(TEXT.replace(right, wrong))), error);
  assert.throws(() => readAndWrite(Buffer.from(TEXT, 'latin1')), /line 2: it is not UTF-8/);
});
