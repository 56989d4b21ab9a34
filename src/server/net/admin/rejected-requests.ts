import type { Server } from 'node:http';
import type { RejectionLog } from '../rejection-log.ts';
import type { ServerView } from '../server-view.ts';
import { remoteAddressOf } from '../tcp/sockets.ts';
import { answerFourLetterWord, isWhitelisted } from './four-letter-words.ts';

const LOGGED_URL_LENGTH_MAX = 200;

/** Like {@link answerFourLetterWord}, and logs words that are unknown or not allowed. */
export function answerOrReject(
  word: string,
  argument: Uint8Array,
  address: string,
  view: ServerView,
  rejections: RejectionLog,
): string | undefined {
  const answer = answerFourLetterWord(word, argument, view);
  if (answer === undefined || !isWhitelisted(word, view)) {
    const detail =
      answer === undefined ? `'${word}' is not a command` : `'${word}' is not in 4lw.commands.whitelist of zoo.cfg`;
    rejections.add({ of: 'four-letter word', address, reason: 'commandNotAllowed', detail });
  }
  return answer;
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
