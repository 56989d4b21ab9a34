import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printable, printableLine, shorten, withoutLogin } from './text.ts';

test('a text is cut by its bytes, and never within a character', () => {
  assert.equal(shorten('12345678', 8), '12345678');
  assert.equal(shorten('123456789', 8), '12345...');
  assert.equal(shorten('ääää', 8), 'ääää');
  assert.equal(shorten('äääää', 8), 'ää...');
  assert.equal(shorten('😀'.repeat(100), 8), '😀...');
  assert.equal(shorten('12😀😀', 8), '12...');
});

test('control characters become escapes', () => {
  assert.equal(printable('ä\u001b[2J\r\u007f\u009b\t\n'), 'ä\\u001b[2J\\u000d\\u007f\\u009b\t\n');
  assert.equal(printableLine('a\tb\n'), String.raw`a\u0009b\u000a`);
});

test('a login is removed from an address', () => {
  assert.equal(withoutLogin('https://key:se/cr@t@s3:9000/a'), 'https://***@s3:9000/a');
  assert.equal(withoutLogin('user:password@zoo1:2181'), '***@zoo1:2181');
  assert.equal(withoutLogin('zoo1:2181/app'), 'zoo1:2181/app');
});

test('a name cannot reverse the text around it', () => {
  assert.deepEqual([printable('a\u202eb'), printableLine('a\u2066b')], ['a\\u202eb', 'a\\u2066b']);
});
