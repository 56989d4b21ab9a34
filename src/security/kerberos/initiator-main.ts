import assert from 'node:assert/strict';
import { GssapiClient } from '../sasl/gssapi.ts';
import { Initiator } from './contexts.ts';

// The process that initiator-process.ts starts. It sends the first step of a login, and answers each token with the next step.

const [server, principal, keytab, ticketCache] = process.argv.slice(2);
assert(server && principal && keytab && ticketCache && process.connected, 'only a server starts this program');

const mechanism = new GssapiClient(new Initiator(server, { principal, keytab, ticketCache }));
const answer = (token: Uint8Array): void => void process.send?.(mechanism.step(token));
process.on('message', answer);
answer(new Uint8Array(0));
