import type { Server } from 'node:http';
import { HTTP_GET_WORD } from '../../../protocol/client/framing.ts';
import type { RejectionLog } from '../rejection-log.ts';
import type { ConnectionInfo, ServerView } from '../server-view.ts';
import { remoteAddressOf } from '../tcp/sockets.ts';
import { answerFourLetterWord, isWhitelisted } from './four-letter-words.ts';
import { misdirectedResponse } from './misdirected-request.ts';

const LOGGED_URL_LENGTH_MAX = 200;

/** A four-letter word has no login. These are for health checks, and reveal neither clients nor paths. */
const WORDS_WITHOUT_LOGIN: ReadonlySet<string> = new Set(['ruok', 'isro', 'srvr']);

/** Like {@link answerFourLetterWord}, and logs words that are unknown or not allowed. */
export function answerOrReject(
  word: string,
  argument: Uint8Array,
  { address, security }: ConnectionInfo,
  view: ServerView,
  rejections: RejectionLog,
): Iterable<string> | Promise<string[]> | undefined {
  if (word === HTTP_GET_WORD) return [misdirectedResponse(view)];
  if (security.requiredLogins.length > 0 && !WORDS_WITHOUT_LOGIN.has(word)) {
    const detail = `${word} is not executed because this port requires a login.`;
    rejections.add({ of: 'four-letter word', address, reason: 'commandNotAllowed', detail });
    return [`${detail}\n`];
  }
  const answer = answerFourLetterWord(word, argument, view);
  if (answer === undefined || !isWhitelisted(word, view)) {
    const detail =
      answer === undefined ? `'${word}' is not a command` : `'${word}' is not in 4lw.commands.whitelist of zoo.cfg`;
    rejections.add({ of: 'four-letter word', address, reason: 'commandNotAllowed', detail });
  }
  if (answer instanceof Promise)
    return answer.then(
      (text) => [text],
      (error: unknown) => [`${String(error)}\n`],
    );
  return typeof answer === 'string' ? [answer] : answer;
}

/** Logs the requests that an HTTP server answers with an error of the client (status 4xx). */
export function logRejectedRequests(server: Server, rejections: RejectionLog): void {
  server.on('request', ({ method, url = '', socket }, response) => {
    const address = remoteAddressOf(socket);
    response.once('finish', () => {
      const { statusCode, statusMessage } = response;
      if (statusCode < 400 || statusCode >= 500) return;
      const detail = `${method} ${url.slice(0, LOGGED_URL_LENGTH_MAX)}: ${statusMessage}`;
      rejections.add({ of: 'request at the admin port', address, reason: `http${statusCode}`, detail });
    });
  });
}
