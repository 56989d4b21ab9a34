import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { equalsInConstantTime } from '../../common/constant-time.ts';
import type { Failure } from './api.ts';
import { failureOf } from './failures.ts';
import type { Handler } from './routes.ts';

export interface PageAssets {
  readonly script: string;
  readonly style: string;
}

const HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-store',
};

const HTML = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Zabkeeper console</title>
<link rel="icon" href="/icon.svg">
<link rel="stylesheet" href="/console.css">
<script type="module" src="/console.js"></script>
<div id="root"></div>
</html>
`;

const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="8" fill="#0f766e"/>
<path d="M16 9 8.5 22h15z" fill="none" stroke="#99f6e4" stroke-width="1.5"/>
<g fill="#fff"><circle cx="16" cy="9.5" r="4"/><circle cx="8.5" cy="22" r="3"/><circle cx="23.5" cy="22" r="3"/></g></svg>`;

const API_PREFIX = '/api/';
/** Any port: the user may have forwarded this one with ssh. */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/;
/** A path of a znode is in the URL. */
const HEADER_BYTES_MAX = 256 * 1024;

/**
 * Serves the page to all, because it contains no data, and the routes to those who have the token. The token is in a header, not in a
 * cookie: a browser sends cookies to every port of a host, so also to the server of another user.
 */
export function createConsoleServer(token: string, assets: PageAssets, routes: Record<string, Handler>): Server {
  const handlers = new Map(Object.entries(routes));
  const files = new Map([
    ['/console.js', ['text/javascript', assets.script]],
    ['/console.css', ['text/css', assets.style]],
    ['/icon.svg', ['image/svg+xml', ICON]],
  ]);
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const send = (status: number, type: string, body: string): void =>
      void response.writeHead(status, { ...HEADERS, 'content-type': `${type}; charset=utf-8` }).end(body);
    const fail = (status: number, failure: Failure): void => send(status, 'application/json', JSON.stringify(failure));
    const refuse = (status: number, error: string): void => fail(status, { error, isOutage: false });
    const url = URL.parse(request.url ?? '', 'http://localhost');
    if (!isOwnSite(request)) return refuse(403, 'The console answers only its own page, at 127.0.0.1.');
    if (request.method !== 'GET' || url === null) return refuse(405, 'The console only reads.');
    if (!url.pathname.startsWith(API_PREFIX)) {
      const [type = 'text/html', body = HTML] = files.get(url.pathname) ?? [];
      return send(200, type, body);
    }
    if (!equalsInConstantTime(request.headers.authorization ?? '', `Bearer ${token}`)) {
      return refuse(
        401,
        'This page has no valid token. Open the address that the console has printed in its terminal.',
      );
    }
    const handler = handlers.get(url.pathname.slice(API_PREFIX.length));
    if (handler === undefined) return refuse(404, 'The console has no such route.');
    const left = new AbortController();
    response.once('close', () => left.abort());
    try {
      send(200, 'application/json', JSON.stringify(await handler(url.searchParams, left.signal)));
    } catch (error) {
      const failure = failureOf(error);
      fail(failure.isOutage ? 503 : 422, failure);
    }
  };
  return createServer({ maxHeaderSize: HEADER_BYTES_MAX }, (request, response) => void answer(request, response));
}

/** The check of `Host` defeats DNS rebinding, where a site makes its own name point to this machine. */
function isOwnSite({ headers: { host = '', origin } }: IncomingMessage): boolean {
  return LOOPBACK_HOST.test(host) && (origin === undefined || origin === `http://${host}`);
}
